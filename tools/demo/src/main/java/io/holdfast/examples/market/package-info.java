/** Goods, buyers and the initial rows of the databases: a pure function of the seed. */
@NullMarked
package io.holdfast.examples.market;

import org.jspecify.annotations.NullMarked;

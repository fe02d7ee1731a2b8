/** Queries the state of transactions on dtm, Holdfast and other engines. */
@NullMarked
package io.holdfast.router.engine;

import org.jspecify.annotations.NullMarked;

/** Tests of services that take part in transactions. */
@NullMarked
package io.holdfast.test;

import org.jspecify.annotations.NullMarked;

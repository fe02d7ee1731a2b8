/** JUnit support for callers and participants. Start with {@link io.holdfast.test.HoldfastTest}. */
@NullMarked
package io.holdfast.test;

import org.jspecify.annotations.NullMarked;

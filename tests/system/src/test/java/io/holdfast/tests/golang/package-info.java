/** The Go SDK: its own tests, and services that share transactions with Java. */
@NullMarked
package io.holdfast.tests.golang;

import org.jspecify.annotations.NullMarked;

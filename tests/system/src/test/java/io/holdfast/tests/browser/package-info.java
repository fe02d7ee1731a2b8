/** Runs the console's browser checks, which are in {@code tests/console}, against real servers. */
@NullMarked
package io.holdfast.tests.browser;

import org.jspecify.annotations.NullMarked;

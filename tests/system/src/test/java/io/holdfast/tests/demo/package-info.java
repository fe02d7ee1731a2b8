/** Tests of the demo with real processes. */
@NullMarked
package io.holdfast.tests.demo;

import org.jspecify.annotations.NullMarked;

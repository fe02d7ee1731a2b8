/** Tests of the native API with real processes. */
@NullMarked
package io.holdfast.tests.api;

import org.jspecify.annotations.NullMarked;

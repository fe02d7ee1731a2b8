/** Generates, runs and evaluates call sequences. Not part of the public API. */
@NullMarked
package io.holdfast.check.internal;

import org.jspecify.annotations.NullMarked;

/** Refuses transactions in an application context that runs without Holdfast. Not part of the public API. */
@NullMarked
package io.holdfast.spring.internal.disabled;

import org.jspecify.annotations.NullMarked;

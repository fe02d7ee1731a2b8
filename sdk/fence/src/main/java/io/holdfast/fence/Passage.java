package io.holdfast.fence;

import org.jspecify.annotations.Nullable;

/**
 * What became of a delivery.
 *
 * @param value what the method has returned; null if it was not called, or returns nothing
 */
public record Passage(FenceResult result, @Nullable Object value) {}

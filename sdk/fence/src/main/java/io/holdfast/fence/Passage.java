package io.holdfast.fence;

import org.jspecify.annotations.Nullable;

/**
 * The result of {@link Fence#pass}.
 *
 * @param result how the fence handled the delivery
 * @param value the return value of the method, or null if it was skipped or returns {@code void}
 */
public record Passage(FenceResult result, @Nullable Object value) {}

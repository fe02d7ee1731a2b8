package io.holdfast.api.internal.contract;

import org.jspecify.annotations.Nullable;

/**
 * A violated rule.
 *
 * @param text   the complete message, including the code
 * @param method null if the violation concerns the whole interface
 */
public record Violation<M>(String code, String text, @Nullable M method) {}

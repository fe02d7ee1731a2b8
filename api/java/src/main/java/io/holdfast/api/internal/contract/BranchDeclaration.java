package io.holdfast.api.internal.contract;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A type annotated with {@code @Branch}, read from source code or by reflection.
 *
 * @param <M>        the reader's representation of a method
 * @param branchName null if the source code omits it, which the compiler reports
 * @param timeout    null for the default
 * @param methods    including inherited ones
 */
public record BranchDeclaration<M>(String simpleName, boolean isInterface, boolean isGeneric,
        @Nullable String branchName, @Nullable String timeout, List<MethodDeclaration<M>> methods) {}

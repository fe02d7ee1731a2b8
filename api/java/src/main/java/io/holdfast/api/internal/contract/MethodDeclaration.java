package io.holdfast.api.internal.contract;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A method of a {@link BranchDeclaration}.
 *
 * @param source the element or reflected method
 * @param role   null if the method has no operation annotation
 */
public record MethodDeclaration<M>(M source, String name, @Nullable Role role, boolean isAbstract, boolean isXa,
        List<ValueType> parameters, ValueType result, List<String> checkedExceptions) {

    ValueType argument() {
        return parameters.isEmpty() ? ValueType.VOID : parameters.get(0);
    }

    boolean isSuspending() {
        return !parameters.isEmpty()
                && parameters.get(parameters.size() - 1).hasRawType("kotlin.coroutines.Continuation");
    }
}

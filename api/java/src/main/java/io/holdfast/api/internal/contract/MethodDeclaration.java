package io.holdfast.api.internal.contract;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A method of a {@link BranchDeclaration}.
 *
 * @param source            the element or reflected method
 * @param role              null if the method has no operation annotation
 * @param isBatch           whether it has {@code @Action(batch = true)}
 * @param checkedExceptions those that the branch does not declare as rejections
 */
public record MethodDeclaration<M>(M source, String name, @Nullable Role role, boolean isAbstract, boolean isXa,
        boolean isBatch, List<ValueType> parameters, List<String> parameterNames, ValueType result,
        List<String> checkedExceptions) {

    ValueType argument() {
        return parameters.isEmpty() ? ValueType.VOID : parameters.get(0);
    }

    boolean hasSeveralParameters() {
        return parameters.size() > 1;
    }

    /** Reflection and the compiler make up names for a class file that has none. */
    boolean lacksParameterNames() {
        return hasSeveralParameters() && parameterNames.get(0).equals("arg0");
    }

    boolean hasSameParameters(MethodDeclaration<M> other) {
        return parameterNames.equals(other.parameterNames) && IntStream.range(0, parameters.size())
                .allMatch(i -> parameters.get(i).isSamePayload(other.parameters.get(i)));
    }

    /** As written in source code. */
    String parameterList() {
        return IntStream.range(0, parameters.size()).mapToObj(i -> parameters.get(i).asParameter(parameterNames.get(i)))
                .collect(Collectors.joining(", "));
    }

    boolean isSuspending() {
        return !parameters.isEmpty()
                && parameters.get(parameters.size() - 1).hasRawType("kotlin.coroutines.Continuation");
    }
}

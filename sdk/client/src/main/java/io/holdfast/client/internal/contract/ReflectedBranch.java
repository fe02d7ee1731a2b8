package io.holdfast.client.internal.contract;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Operation;
import io.holdfast.api.Try;
import io.holdfast.api.internal.Durations;
import io.holdfast.api.internal.contract.BranchDeclaration;
import io.holdfast.api.internal.contract.ContractRules;
import io.holdfast.api.internal.contract.MethodDeclaration;
import io.holdfast.api.internal.contract.Role;
import io.holdfast.api.internal.contract.ValueType;
import io.holdfast.api.internal.contract.Violation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a branch interface by reflection and applies the shared {@link ContractRules}, in case the annotation processor did not run. */
final class ReflectedBranch {

    private ReflectedBranch() {
    }

    /** @throws IllegalArgumentException for the first violated rule */
    static Contract read(Class<?> type, Branch branch) {
        List<MethodDeclaration<Method>> methods = methods(type);
        BranchDeclaration<Method> declaration = new BranchDeclaration<>(type.getSimpleName(), type.isInterface(),
                type.getTypeParameters().length > 0, branch.value(), branch.timeout(), methods);
        ContractRules.Result<Method> checked = ContractRules.check(declaration, ContractRules.Level.RUNTIME);
        List<Violation<Method>> violations = checked.violations();
        if (!violations.isEmpty()) {
            throw new IllegalArgumentException(violations.get(0).text() + " (" + type.getName() + ")");
        }
        Map<Operation, Method> operations = new EnumMap<>(Operation.class);
        for (MethodDeclaration<Method> method : methods) {
            Role role = method.role();
            if (role != null) {
                // The interface need not be public.
                method.source().trySetAccessible();
                operations.put(operation(role), method.source());
            }
        }
        return new Contract(type, branch.value(), Durations.parse("timeout", branch.timeout()), Map.copyOf(operations),
                checked.batched().stream().map(ReflectedBranch::operation).collect(Collectors.toUnmodifiableSet()),
                new Rejections(List.of(branch.rejectOn())));
    }

    /** Omits static methods, and default methods such as bridges that repeat the annotation of an abstract one. */
    private static List<MethodDeclaration<Method>> methods(Class<?> type) {
        List<MethodDeclaration<Method>> all = Stream.of(type.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .filter(method -> Modifier.isAbstract(method.getModifiers()) || role(method) != null)
                .sorted(Comparator.comparing(Method::getName)).map(ReflectedBranch::method).toList();
        return all.stream().filter(method -> method.isAbstract()
                || all.stream().noneMatch(other -> other.isAbstract() && other.role() == method.role())).toList();
    }

    /** Leaves out checked exceptions and asynchronous result types, which the runtime level tolerates. */
    private static MethodDeclaration<Method> method(Method method) {
        Try tryAnnotation = method.getAnnotation(Try.class);
        Action actionAnnotation = method.getAnnotation(Action.class);
        return new MethodDeclaration<>(method, method.getName(), role(method),
                Modifier.isAbstract(method.getModifiers()),
                tryAnnotation != null && tryAnnotation.xa(), actionAnnotation != null && actionAnnotation.batch(),
                Stream.of(method.getGenericParameterTypes()).map(type -> valueType(type, ValueType.Wrapper.NONE))
                        .toList(),
                Stream.of(method.getParameters()).map(Parameter::getName).toList(),
                valueType(method.getGenericReturnType(),
                        ReturnedValues.mayReturnFailure(method) ? ValueType.Wrapper.FALLIBLE : ValueType.Wrapper.NONE),
                List.of());
    }

    private static @Nullable Role role(Method method) {
        return Stream.of(method.getAnnotations())
                .flatMap(annotation -> Stream.ofNullable(Role.ofAnnotation(annotation.annotationType().getName())))
                .findFirst().orElse(null);
    }

    private static ValueType valueType(Type type, ValueType.Wrapper wrapper) {
        String name = type.getTypeName();
        return new ValueType(name, name.replaceAll("(\\w+\\.)+(?=[A-Z])", "").replace('$', '.'), wrapper);
    }

    private static Operation operation(Role role) {
        return switch (role) {
            case TRY -> Operation.TRY;
            case CONFIRM -> Operation.CONFIRM;
            case CANCEL -> Operation.CANCEL;
            case ACTION -> Operation.ACTION;
            case COMPENSATE -> Operation.COMPENSATE;
        };
    }
}

package io.holdfast.spring.internal.analysis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The fields of the application that an operation touches.
 *
 * @param ofOperation those that it reads or writes
 */
public record UsedFields(Set<Field> ofOperation) {

    public static final UsedFields NONE = new UsedFields(Set.of());

    public static UsedFields of(ReachableCode code, Method operation) {
        try {
            return new UsedFields(code.regionOf(operation).fields().flatMap(member -> code.field(member).stream())
                    .collect(Collectors.toSet()));
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return NONE;
        }
    }

    public boolean uses(Class<?> owner, String name) {
        return ofOperation.stream()
                .anyMatch(field -> field.getName().equals(name) && field.getDeclaringClass().isAssignableFrom(owner));
    }
}

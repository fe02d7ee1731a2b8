package io.holdfast.spring.internal.analysis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fields of the application that an operation touches.
 *
 * @param ofOperation those that it reads or writes
 * @param assigned    those that it writes, other than in a constructor
 */
public record UsedFields(Set<Field> ofOperation, Set<Field> assigned) {

    public static final UsedFields NONE = new UsedFields(Set.of(), Set.of());

    public static UsedFields of(ReachableCode code, Method operation) {
        try {
            CodeRegion region = code.regionOf(operation);
            return new UsedFields(resolve(code, region.fields()), resolve(code, region.bodies().stream()
                    .filter(body -> !body.name().equals("<init>")).flatMap(body -> body.assigned().stream())));
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return NONE;
        }
    }

    private static Set<Field> resolve(ReachableCode code, Stream<ClassCode.Member> members) {
        return members.flatMap(member -> code.field(member).stream()).collect(Collectors.toSet());
    }

    public boolean uses(Class<?> owner, String name) {
        return ofOperation.stream()
                .anyMatch(field -> field.getName().equals(name) && field.getDeclaringClass().isAssignableFrom(owner));
    }
}

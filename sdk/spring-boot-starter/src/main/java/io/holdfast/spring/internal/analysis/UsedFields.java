package io.holdfast.spring.internal.analysis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;

/**
 * The fields of the application that a participant touches.
 *
 * @param ofOperation those that one operation reads or writes
 * @param assigned    those that any of its operations writes, other than in a constructor
 * @param assignedHere those that this operation writes
 */
public record UsedFields(Set<Field> ofOperation, Set<Field> assigned, Set<Field> assignedHere) {

    public static final UsedFields NONE = new UsedFields(Set.of(), Set.of(), Set.of());

    public static UsedFields of(ReachableCode code, Method operation, List<Method> all) {
        try {
            return new UsedFields(resolve(code, code.regionOf(operation).fields()),
                    assignedBy(code, all), assignedBy(code, List.of(operation)));
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return NONE;
        }
    }

    private static Set<Field> assignedBy(ReachableCode code, List<Method> operations) {
        return resolve(code, operations.stream().flatMap(one -> code.regionOf(one).bodies().stream())
                .filter(body -> !body.name().equals("<init>")).flatMap(body -> body.assigned().stream()));
    }

    /** Without what only the other operations assign. */
    public UsedFields alone() {
        return new UsedFields(ofOperation, assignedHere, assignedHere);
    }

    private static Set<Field> resolve(ReachableCode code, Stream<ClassCode.Member> members) {
        return members.flatMap(member -> code.field(member).stream()).collect(Collectors.toSet());
    }

    public boolean uses(Class<?> owner, String name) {
        return includes(ofOperation, owner, name);
    }

    /** @param type that of the field; a change to one of its own fields counts too */
    public boolean assigns(Class<?> owner, String name, Class<?> type) {
        return includes(assigned, owner, name) || uses(owner, name)
                && assigned.stream().anyMatch(field -> field.getDeclaringClass().isAssignableFrom(type));
    }

    private static boolean includes(Set<Field> fields, Class<?> owner, String name) {
        return fields.stream()
                .anyMatch(field -> field.getName().equals(name) && field.getDeclaringClass().isAssignableFrom(owner));
    }

    /** The content of a collection or embedded object changes without an assignment. */
    public boolean mayWrite(Field field) {
        return assigned.contains(field) || ofOperation.contains(field) && !BeanUtils.isSimpleValueType(field.getType());
    }
}

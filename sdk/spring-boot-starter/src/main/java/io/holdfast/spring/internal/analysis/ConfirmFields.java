package io.holdfast.spring.internal.analysis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fields that the code of a Confirm touches.
 *
 * @param assigned outside constructors
 * @param read     by a method that does not assign them
 */
public record ConfirmFields(Set<Field> assigned, Set<Field> read) {
    public static final ConfirmFields NONE = new ConfirmFields(Set.of(), Set.of());

    public static ConfirmFields of(ReachableCode code, Method confirm) {
        try {
            List<ClassCode.Body> bodies = code.regionOf(confirm).bodies();
            return new ConfirmFields(
                    resolve(code,
                            bodies.stream().filter(body -> !body.name().equals("<init>"))
                                    .flatMap(body -> body.assigned().stream())),
                    resolve(code, bodies.stream().flatMap(
                            body -> body.fields().stream().filter(field -> !body.assigned().contains(field)))));
        } catch (LinkageError | TypeNotPresentException reportedByCollaboratorCheck) {
            return NONE;
        }
    }

    private static Set<Field> resolve(ReachableCode code, Stream<ClassCode.Member> members) {
        return members.flatMap(member -> code.field(member).stream()).collect(Collectors.toSet());
    }
}

package io.holdfast.processor.internal;

import io.holdfast.api.internal.contract.Role;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.util.Elements;
import org.jspecify.annotations.Nullable;

/** The roles of the methods of one class, found once: each call in a body asks for that of its method. */
final class Roles {

    private final Elements elements;
    private final Map<ExecutableElement, Optional<Role>> known = new HashMap<>();

    Roles(Elements elements) {
        this.elements = elements;
    }

    /** The role declared by the method's own annotation; null if it has none. */
    static @Nullable Role declaredBy(@Nullable Element method) {
        return method == null
                ? null
                : method.getAnnotationMirrors().stream()
                        .flatMap(annotation -> Stream.ofNullable(Role.ofAnnotation(Annotations.nameOf(annotation))))
                        .findFirst().orElse(null);
    }

    static boolean isCalledByCallers(@Nullable Element method) {
        Role role = declaredBy(method);
        return role != null && role.isForCallers();
    }

    /** The role that a method plays in its participant; null outside of one. */
    @Nullable
    Role of(ExecutableElement method) {
        return known.computeIfAbsent(method, one -> Optional.ofNullable(Inheritance.roleOf(one, elements)))
                .orElse(null);
    }
}

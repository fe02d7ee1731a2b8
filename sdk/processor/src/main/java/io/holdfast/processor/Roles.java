package io.holdfast.processor;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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

    /** The role that a method plays in its participant; null outside of one. */
    @Nullable
    Role of(ExecutableElement method) {
        return known.computeIfAbsent(method, one -> Optional.ofNullable(Inheritance.roleOf(one, elements)))
                .orElse(null);
    }
}

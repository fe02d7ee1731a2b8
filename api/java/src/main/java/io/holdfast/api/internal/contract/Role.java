package io.holdfast.api.internal.contract;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The role of a method in a branch interface, as declared by its annotation. */
public enum Role {
    TRY("Try"), CONFIRM("Confirm"), CANCEL("Cancel"), ACTION("Action"), COMPENSATE("Compensate");

    private final String simpleName;

    Role(String simpleName) {
        this.simpleName = simpleName;
    }

    /** Returns the role that an annotation type declares, or null for any other annotation. */
    public static @Nullable Role ofAnnotation(String qualifiedName) {
        return Stream.of(values()).filter(role -> qualifiedName.equals("io.holdfast.api." + role.simpleName))
                .findFirst().orElse(null);
    }

    /** The annotation as written in source code, for example {@code @Try}. */
    public String annotation() {
        return "@" + simpleName;
    }

    /** Whether application code calls the method. The coordinator calls the others after the decision. */
    public boolean isForCallers() {
        return this == TRY || this == ACTION;
    }
}

package io.holdfast.processor;

import javax.lang.model.element.AnnotationMirror;
import javax.lang.model.element.Element;
import org.jspecify.annotations.Nullable;

/** What a method of a contract does, by its mark. */
enum Role {
    TRY("Try"), CONFIRM("Confirm"), CANCEL("Cancel"), ACTION("Action"), COMPENSATE("Compensate");

    private final String mark;

    Role(String mark) {
        this.mark = mark;
    }

    /** As it stands in the source, for example {@code @Try}. */
    String mark() {
        return "@" + mark;
    }

    /** Callers call it; the coordinator calls the others, after the decision. */
    boolean isForCallers() {
        return this == TRY || this == ACTION;
    }

    boolean isOfSaga() {
        return this == ACTION || this == COMPENSATE;
    }

    /** The role that the method of a contract has; null without a mark. */
    static @Nullable Role of(@Nullable Element method) {
        if (method != null) {
            for (AnnotationMirror annotation : method.getAnnotationMirrors()) {
                String name = Annotations.nameOf(annotation);
                for (Role role : values()) {
                    if (name.equals("io.holdfast.api." + role.mark)) {
                        return role;
                    }
                }
            }
        }
        return null;
    }

    static boolean isCalledByCallers(@Nullable Element method) {
        Role role = of(method);
        return role != null && role.isForCallers();
    }
}

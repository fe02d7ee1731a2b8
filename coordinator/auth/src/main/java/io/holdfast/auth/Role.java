package io.holdfast.auth;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The role of a {@link Principal}. {@link OperationClass} lists the roles that are granted each operation. */
public enum Role {
    SERVICE, WORKER, VIEWER, OPERATOR, ADMIN;

    /** The name in settings, claims and messages. */
    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns null if no role has this {@link #wireName}. */
    public static @Nullable Role named(String wireName) {
        for (Role role : values()) {
            if (role.wireName().equals(wireName)) {
                return role;
            }
        }
        return null;
    }
}

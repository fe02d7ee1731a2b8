package io.holdfast.admission.access;

import io.holdfast.core.Attributes.Header;
import java.util.regex.Pattern;

/** Hides header values that look secret: every user who may query a transaction sees its headers. */
public final class Secrets {

    /** Replaces a secret value. */
    public static final String HIDDEN = "(hidden)";

    private static final Pattern SECRET = Pattern.compile("(?i).*(authorization|cookie|token|secret|password|key).*");

    private Secrets() {
    }

    /** The value, or a note that it is hidden. */
    public static String shown(Header header) {
        return SECRET.matcher(header.name()).matches() ? HIDDEN : header.value();
    }
}

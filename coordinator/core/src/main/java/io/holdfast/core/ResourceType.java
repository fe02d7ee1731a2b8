package io.holdfast.core;

import java.util.Locale;

/** How a resource manager completes a branch. */
public enum ResourceType {
    /** A committed local transaction with an undo log, protected by row locks. */
    AT,
    /** A reservation with Confirm and Cancel methods. */
    TCC,
    /** A prepared database transaction. */
    XA,
    /** An action with a compensation method. */
    SAGA;

    public String wireName() {
        return name().toLowerCase(Locale.ROOT);
    }
}

package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** Base class of the transaction errors that Holdfast reports. A participant's {@link RejectedException} is not a subclass. */
public abstract class HoldfastException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String gid;

    /** @param gid the transaction; empty if there is none */
    HoldfastException(String gid, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.gid = gid;
    }

    /** Returns the global transaction ID, or an empty string if there is no transaction. */
    public String gid() {
        return gid;
    }
}

package io.holdfast.api;

import org.jspecify.annotations.Nullable;

/** What a caller gets if a transaction does not end as it should, and no participant has said no. */
public abstract class HoldfastException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String gid;

    /** @param gid the transaction; empty if there is none */
    HoldfastException(String gid, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.gid = gid;
    }

    /** The id of the transaction; empty if there is none. */
    public String gid() {
        return gid;
    }
}

package io.holdfast.agent.client;

import org.jspecify.annotations.Nullable;

/** A repair needs a class or member that this version of the client lacks. */
public final class UnsupportedClientException extends IllegalStateException {

    private static final long serialVersionUID = 1;

    UnsupportedClientException(String missing, @Nullable Throwable cause) {
        super("Holdfast agent: a repair needs " + missing
                + ". Use an unmodified Seata client from 1.4.2 to 2.7, or a later agent", cause);
    }
}

package io.holdfast.fence.internal.routing;

import org.jspecify.annotations.Nullable;

/** A data source gives this thread no connection, for another reason than a failure of its database. */
final class MissingTargetException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    /** @param cause what the data source has thrown. That of a wrong configuration has no type of its own */
    MissingTargetException(@Nullable RuntimeException cause) {
        super("the data source has no target for this call" + (cause == null ? "" : " (" + cause + ")")
                + ". If it routes, select one with an annotation on the participant, or with TenantSource.callAs",
                cause);
    }
}

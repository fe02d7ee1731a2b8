package io.holdfast.auth;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The result of authenticating a request. */
public sealed interface Caller {

    Caller ROOT = new Authenticated(Principal.ROOT, null);
    Caller TRUSTED_PEER = new Authenticated(Principal.TRUSTED_NETWORK, null);
    Caller UNKNOWN = new Anonymous("");

    /**
     * Has no valid credentials.
     *
     * @param reason can be shown to the caller; may be empty
     */
    record Anonymous(String reason) implements Caller {}

    /**
     * Has valid credentials, or needs none.
     *
     * @param expiresAt null if the credentials are valid until they are removed
     */
    record Authenticated(Principal principal, @Nullable Instant expiresAt) implements Caller {}
}

package io.holdfast.auth;

import com.linecorp.armeria.common.RequestHeaders;
import org.jspecify.annotations.Nullable;

/** Authenticates the console's session cookie. Must be thread-safe and must not block. */
public interface SessionVerifier {

    /** Ignores cookies. */
    SessionVerifier NONE = headers -> null;

    /** Returns null if the request has no session cookie. An authenticated principal has an actor. */
    @Nullable
    Caller authenticate(RequestHeaders headers);
}

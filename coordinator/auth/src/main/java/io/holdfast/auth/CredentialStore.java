package io.holdfast.auth;

/** The credentials that a server accepts besides its own token. Must be thread-safe and must not block. */
public interface CredentialStore {

    /** @param secret a bearer token, or the password of Basic credentials */
    Caller authenticate(String secret);

    /** Whether callers have tokens of their own. */
    default boolean hasNamedTokens() {
        return false;
    }

    /** Whether a token is restricted to a tenant. */
    default boolean hasTenants() {
        return false;
    }
}

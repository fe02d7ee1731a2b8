package io.holdfast.examples.rest;

/** Chooses the token for a request to the coordinator. */
@FunctionalInterface
public interface Credentials {

    Credentials NONE = _ -> "";

    /**
     * Returns the token; empty for none.
     *
     * @param gid empty if the request is not about one transaction
     */
    String token(String gid);
}

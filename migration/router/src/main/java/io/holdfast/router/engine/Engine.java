package io.holdfast.router.engine;

import io.holdfast.api.Mode;

/** Asks an engine about its transactions. Thread-safe; the methods wait three seconds at most. */
public interface Engine {

    /** A dtm, for example {@code http://10.0.0.7:36789}. */
    static Engine dtm(String url) {
        return new DtmEngine(new Http(url, ""), true);
    }

    /** A Holdfast without a token, for example {@code http://10.0.0.9:36789}. */
    static Engine holdfast(String url) {
        return holdfast(url, "");
    }

    /** @param token of a role that may read transactions; to {@link #forbid} also one that may begin them */
    static Engine holdfast(String url, String token) {
        return new HoldfastEngine(new Http(url, token));
    }

    /**
     * Any engine with a program that answers dtm's two reading requests, {@code query} and {@code all}. That it does not know a gid proves
     * nothing, so a person decides about such requests.
     */
    static Engine reading(String url) {
        return new DtmEngine(new Http(url, ""), false);
    }

    /** What it knows about a transaction. */
    Finding find(String gid) throws EngineException;

    /**
     * The newest transactions.
     *
     * @param position {@link Page#next} of the page before; empty for the first one
     */
    Page newest(String position, int limit) throws EngineException;

    /**
     * Makes an unknown gid unusable, so that a late attempt is refused.
     *
     * @param mode of the flow that would use it
     * @return false if the gid is in use meanwhile: look again
     */
    boolean forbid(String gid, Mode mode) throws EngineException;

    /** Whether an unknown gid has never begun, as long as the engine refuses the gids of what has ended. */
    boolean provesAbsence();

    /** Whether a flow may run again while its transaction is undecided. At others a second begin disturbs the first one. */
    boolean takesUpAgain();

    /** The address, for people. */
    String url();
}

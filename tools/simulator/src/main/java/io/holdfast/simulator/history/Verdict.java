package io.holdfast.simulator.history;

/** The result of the checker. Only {@link Ok} means that no error was found. */
public sealed interface Verdict {

    /**
     * Every response can be explained.
     *
     * @param gids     number of gids checked
     * @param requests number of requests checked
     */
    record Ok(int gids, int requests) implements Verdict {}

    /**
     * No single object could have given these responses.
     *
     * @param unplaceable the first exchange, in order of time, after whose response no order of all responses so far is
     *                    possible
     * @param explanation lines of text: the requests for the gid, an order for all responses before that one, and that
     *                    one
     */
    record Illegal(String gid, Exchange<?> unplaceable, String explanation) implements Verdict {}

    /**
     * The search exceeded its limit, so the result for this gid is unknown; the others are fine.
     *
     * @param gid            the first such gid
     * @param requests       about this gid
     * @param configurations visited before the checker gave up
     */
    record TooBig(String gid, int requests, int configurations) implements Verdict {}
}

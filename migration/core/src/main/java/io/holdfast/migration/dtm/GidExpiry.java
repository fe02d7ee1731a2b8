package io.holdfast.migration.dtm;

import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.time.Duration;
import java.util.Optional;

/**
 * How long dtm remembers the gid of a finished transaction.
 *
 * @param estimate whether the value was derived from dtm's store, because dtm does not report its configuration
 */
public record GidExpiry(long seconds, boolean estimate) {

    /** The longest expiry that the server accepts, 68 years. */
    public static final GidExpiry NEVER = new GidExpiry(Integer.MAX_VALUE, false);

    private static final Duration REDIS_DEFAULT = Duration.ofDays(1);
    private static final Duration BOLT_DEFAULT = Duration.ofDays(7);
    /** BoltDB is cleaned only when dtm starts, so no client can rely on a gid expiring within minutes. */
    private static final Duration BOLT_MINIMUM = Duration.ofMinutes(10);
    /** dtm's default retry interval. It lets an immediate retry succeed after a migration from an empty store. */
    private static final Duration MINIMUM = Duration.ofSeconds(10);

    /** Estimates the expiry; empty if the store keeps transactions forever. */
    public static Optional<GidExpiry> of(DtmClient source) throws EngineException {
        return switch (source.store()) {
            case SQL -> Optional.empty();
            case BOLT -> Optional.of(new GidExpiry(
                    Math.clamp(oldestSeconds(source.page("")), BOLT_MINIMUM.toSeconds(), BOLT_DEFAULT.toSeconds()),
                    true));
            case REDIS -> Optional.of(new GidExpiry(
                    Math.clamp(oldestSeconds(source.page("")), MINIMUM.toSeconds(), REDIS_DEFAULT.toSeconds()), true));
        };
    }

    /** A finished transaction that dtm still has proves that it remembers gids for that long. */
    private static long oldestSeconds(DtmClient.Page page) {
        return page.transactions().stream().filter(one -> !one.isOpen())
                .flatMapToLong(one -> DtmTransaction.epochMillis(one.updateTime()).stream())
                .map(ended -> (page.atMillis() - ended) / 1_000).max().orElse(0);
    }

    /** Explains the effect to an operator. */
    public String text() {
        if (equals(NEVER)) {
            return "A request with a known gid gets the recorded outcome throughout Holdfast's retention period.";
        }
        return "This dtm forgets finished gids, so Holdfast rejects the gid of a transaction that ended at least "
                + seconds
                + " s ago."
                + (estimate ? " This is an estimate; to set the value, pass --gid-expiry to finish or switch." : "");
    }
}

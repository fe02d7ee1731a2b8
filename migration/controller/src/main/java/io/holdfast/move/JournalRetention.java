package io.holdfast.move;

import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.router.engine.EngineException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires closed journal entries no sooner than Holdfast forgets their transactions. Without its entry, a late retry is routed by the
 * current rules, and the other engine would run it again. Not thread-safe.
 */
final class JournalRetention {

    private static final Logger LOG = LoggerFactory.getLogger(JournalRetention.class);
    /** The server's default. */
    private static final Duration DEFAULT = Duration.ofDays(45);
    /** A server changes its retention period only with a restart. */
    private static final long REFRESH_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Context context;
    private long ofTargetsMillis;
    private long readNanos = System.nanoTime() - REFRESH_NANOS;

    JournalRetention(Context context) {
        this.context = context;
    }

    /** Deletes nothing while the period is due to be read and a target is unavailable. */
    void expire() {
        if (System.nanoTime() - readNanos >= REFRESH_NANOS) {
            List<UpstreamSettings> targets = context.settings().targets();
            if (!Outages.find(targets.stream().map(context::access).toList()).isEmpty()) {
                return;
            }
            ofTargetsMillis = targets.stream().mapToLong(this::retentionMillis).max().orElseThrow();
            readNanos = System.nanoTime();
        }
        Duration period = Duration.ofMillis(Math.max(ofTargetsMillis, context.stored().keep().toMillis()));
        while (context.records().forget(period) > 0) {
            // Each call deletes one batch.
        }
    }

    private long retentionMillis(UpstreamSettings target) {
        try {
            return new MigrationApi(context.transactions(target)).recordOutcomes(List.of(), true).retentionMillis();
        } catch (EngineException e) {
            LOG.warn("cannot read the retention period of {}, so the journal assumes at least {} days: {}",
                    target.name(),
                    DEFAULT.toDays(), e.getMessage());
            return Math.max(DEFAULT.toMillis(), ofTargetsMillis);
        }
    }
}

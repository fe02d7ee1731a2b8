package io.holdfast.admin.monitoring;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.engine.Clock;
import io.holdfast.engine.EngineFigures;
import io.holdfast.protocol.Answers;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** The load of the last hour, computed from periodic readings of the engine's counters. Thread-safe. */
final class Statistics {

    static final int INTERVAL_SECONDS = 10;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Clock clock;
    private final ArrayDeque<Reading> readings = new ArrayDeque<>();

    /** @param term the term in which this node leads; empty on a follower */
    private record Reading(long nanos, long wallMillis, OptionalLong term, EngineFigures.Transactions transactions,
            long calls, long failedCalls, SyncLatency sync) {}

    Statistics(Clock clock) {
        this.clock = clock;
    }

    /** @param term the term in which this node leads; empty on a follower */
    synchronized void add(OptionalLong term, EngineFigures figures, SyncLatency sync) {
        long now = clock.nanos();
        readings.add(new Reading(now, clock.wallMillis(), term, figures.transactions(), figures.calls().started(),
                figures.calls().failed(), sync));
        readings.removeIf(reading -> now - reading.nanos > HOUR_NANOS);
    }

    /** The latest reading that is at least a minute old. */
    synchronized SyncLatency syncMinuteAgo() {
        long now = clock.nanos();
        return readings.reversed().stream().filter(reading -> now - reading.nanos >= MINUTE_NANOS).findFirst()
                .map(Reading::sync).orElse(SyncLatency.NONE);
    }

    synchronized ObjectNode toJson() {
        ObjectNode body = Answers.object().put("intervalSeconds", INTERVAL_SECONDS);
        ArrayNode samples = body.putArray("samples");
        Reading previous = null;
        for (Reading reading : readings) {
            // The counters lack the calls of other leaders, and restart when a follower receives a snapshot.
            if (previous != null && reading.term.isPresent() && reading.term.equals(previous.term)) {
                samples.add(sample(previous, reading));
            }
            previous = reading;
        }
        return body;
    }

    private static ObjectNode sample(Reading from, Reading to) {
        double minutes = (double) (to.nanos - from.nanos) / MINUTE_NANOS;
        long calls = to.calls - from.calls;
        long failed = to.failedCalls - from.failedCalls;
        ObjectNode json = Answers.object().put("at", Instant.ofEpochMilli(to.wallMillis).toString())
                .put("begunPerMinute", Math.round((to.transactions.begun() - from.transactions.begun()) / minutes))
                .put("callsPerMinute", Math.round(calls / minutes))
                // A call can start in one interval and fail in the next.
                .put("failedCallRatio", failed == 0 ? 0 : (double) failed / Math.max(calls, failed))
                .put("unfinished", to.transactions.unfinished()).put("needAttention", to.transactions.needAttention());
        to.sync.percentileMillis(99, from.sync).ifPresent(millis -> json.put("syncP99Millis", millis));
        return json;
    }
}

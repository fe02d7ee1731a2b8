package io.holdfast.engine;

import io.holdfast.api.State;
import io.holdfast.core.Check;
import java.util.stream.LongStream;

/**
 * How long the archive keeps finished transactions, by outcome, in milliseconds of wall time; 0 means for ever.
 * Transactions that the core keeps to detect duplicates stay in any case, and so do all unfinished ones (guarantee G4).
 */
public record Retention(long confirmedMillis, long cancelledMillis, long settledMillis) {

    private static final long DAY = 24 * 60 * 60 * 1_000L;

    /**
     * Longer than the default retention of fences. A gid that is repeated after the coordinator has forgotten it begins a new transaction,
     * which must not find the fence rows of the first one: its calls would be skipped, and its compensations would revert the first one.
     */
    private static final long BEYOND_FENCES = 45 * DAY;

    /** 45 days for confirmed and cancelled transactions, 90 days for those that an operator settled. */
    public static final Retention DEFAULT = new Retention(BEYOND_FENCES, BEYOND_FENCES, 90 * DAY);

    public Retention {
        Check.that(confirmedMillis >= 0 && cancelledMillis >= 0 && settledMillis >= 0,
                "retention must not be negative: %s %s %s", confirmedMillis, cancelledMillis, settledMillis);
    }

    /** Whether the coordinator remembers every gid for longer than a fence with the default settings does. */
    public boolean outlastsFences() {
        return LongStream.of(confirmedMillis, cancelledMillis, settledMillis)
                .allMatch(millis -> millis == 0 || millis >= BEYOND_FENCES);
    }

    long of(State outcome) {
        return switch (outcome) {
            case CONFIRMED -> confirmedMillis;
            case CANCELLED -> cancelledMillis;
            case SETTLED_BY_HAND -> settledMillis;
            case TRYING, CONFIRMING, CANCELLING, RUNNING, COMPENSATING ->
                throw new IllegalArgumentException(outcome + " is not an outcome");
        };
    }
}

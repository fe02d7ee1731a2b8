package io.holdfast.client.internal.caller;

import io.holdfast.client.Plan;
import io.holdfast.client.internal.ClientRuntime;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What both kinds of transactions have besides their calls. */
abstract class CallPlan<P> extends CallList<P> implements Plan<P> {

    private static final Duration SHORTEST = Duration.ofMillis(1);

    @Nullable
    Duration deadline;
    @Nullable
    Duration wait;

    CallPlan(ClientRuntime client) {
        super(client);
    }

    @Override
    public P deadline(Duration time) {
        deadline = positive("deadline", time);
        return self();
    }

    @Override
    public P waitUpTo(Duration time) {
        wait = positive("waitUpTo", time);
        return self();
    }

    private static Duration positive(String name, Duration time) {
        if (time.isZero() || time.isNegative()) {
            throw new IllegalArgumentException(name + "=" + time + "; allowed: a positive duration");
        }
        // The protocol uses milliseconds, and 0 means no limit.
        return time.compareTo(SHORTEST) < 0 ? SHORTEST : time;
    }

    @Override
    final Duration answerLimit() {
        return wait == null || wait.compareTo(ClientRuntime.ANSWER_LIMIT) > 0 ? ClientRuntime.ANSWER_LIMIT : wait;
    }
}

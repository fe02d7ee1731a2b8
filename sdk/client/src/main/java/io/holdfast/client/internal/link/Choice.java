package io.holdfast.client.internal.link;

import io.holdfast.api.Decision;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A decision with its details.
 *
 * @param reason     for cancel
 * @param tryResults for confirm: what each Try has returned, by branch id
 * @param givenUp    for confirm: call paths of requests to other services that have no answer. If one of them has begun a branch, the
 *                   transaction is cancelled instead
 * @param waiting      how long to wait for the end of the calls that follow
 * @param limit      how long to wait for the answer, besides {@code waiting}
 */
public record Choice(Decision decision, String reason, Map<String, byte[]> tryResults, List<String> givenUp,
        Duration waiting, Duration limit, TraceContext trace) {
    public Choice {
        tryResults = Map.copyOf(tryResults);
        givenUp = List.copyOf(givenUp);
    }

    public Choice(Decision decision, String reason, Map<String, byte[]> tryResults, List<String> givenUp,
            Duration waiting, Duration limit) {
        this(decision, reason, tryResults, givenUp, waiting, limit, TraceContext.NONE);
    }

    public Choice traced(TraceContext context) {
        return context.isEmpty() ? this : new Choice(decision, reason, tryResults, givenUp, waiting, limit, context);
    }

    /** Of a caller that does not wait for what follows. */
    public static Choice cancel(String reason, Duration limit) {
        return new Choice(Decision.CANCEL, reason, Map.of(), List.of(), Duration.ZERO, limit);
    }
}

package io.holdfast.client.internal.link;

import io.holdfast.api.internal.BranchAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What the coordinator needs to finish a TCC without its caller.
 *
 * @param callback   the branch address of the commit check, with the fence of the caller's database
 * @param checkAfter how long the coordinator waits for {@link Link#resolve} before it calls the check: 1 ms to 1 hour
 * @param tryResults as in {@link Choice}
 * @param givenUp    as in {@link Choice}
 * @param limit      how long to wait for the answer
 */
public record Preparation(String callback, Duration checkAfter, Map<String, byte[]> tryResults, List<String> givenUp,
        Duration limit, TraceContext trace) {

    public Preparation {
        // An embedded coordinator has no strict reading of an HTTP response.
        callback = BranchAddress.parse(callback).toString();
        tryResults = Map.copyOf(tryResults);
        givenUp = List.copyOf(givenUp);
    }
}

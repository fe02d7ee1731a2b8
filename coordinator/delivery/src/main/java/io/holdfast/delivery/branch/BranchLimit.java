package io.holdfast.delivery.branch;

import io.holdfast.admission.settings.Settings;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.engine.PhaseOneSlots;
import java.util.HashMap;
import java.util.Map;

/**
 * The concurrency limit of one branch over all its instances. The dispatcher observes the same limit, so that a backlog waits there without
 * a timeout, but it does not see relayed Trys. Thread-safe.
 */
final class BranchLimit {

    private int maxCalls;
    private int calls;
    private int tries;

    /** Returns the limits by branch name. Those that existed before keep their counts. */
    static Map<String, BranchLimit> of(Settings settings, Map<String, BranchLimit> previous) {
        Map<String, BranchLimit> limits = new HashMap<>();
        settings.participantLimits().forEach((participant, maxCalls) -> {
            BranchAddress address = BranchAddress.tryParse(participant);
            if (address != null) {
                BranchLimit limit = previous.getOrDefault(address.name(), new BranchLimit());
                limit.resize(maxCalls);
                limits.put(address.name(), limit);
            }
        });
        return Map.copyOf(limits);
    }

    private synchronized void resize(int newMaxCalls) {
        maxCalls = newMaxCalls;
    }

    /** Trys leave a reserve, because they may wait for locks that only a Confirm or Cancel releases. */
    synchronized boolean acquire(boolean isTry) {
        if (calls >= maxCalls || isTry && tries >= PhaseOneSlots.of(maxCalls)) {
            return false;
        }
        calls++;
        tries += isTry ? 1 : 0;
        return true;
    }

    synchronized void release(boolean isTry) {
        calls--;
        tries -= isTry ? 1 : 0;
    }
}

package io.holdfast.redis.internal;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An account in a log of an earlier version, which recorded requests before Redis had decided them. A repeated request counts once. For
 * one thread at a time.
 */
final class LegacyAccount {

    private final Map<String, Long> requested = new LinkedHashMap<>();
    private final Map<String, Long> held = new LinkedHashMap<>();
    private final Set<String> finished = new HashSet<>();
    private final Set<String> refunded = new HashSet<>();
    private long free;
    private long version;
    private @Nullable Change last;

    void apply(Change change) {
        String branch = change.key();
        switch (change.kind()) {
            case LOAD -> {
                free = change.amount();
                version = Long.parseLong(change.key());
            }
            case HOLD -> {
                if (!finished.contains(branch) && !held.containsKey(branch)) {
                    requested.putIfAbsent(branch, change.amount());
                }
            }
            case HELD -> {
                requested.remove(branch);
                if (!finished.contains(branch) && held.putIfAbsent(branch, change.amount()) == null) {
                    free -= change.amount();
                    last = change;
                }
            }
            case REFUSED -> requested.remove(branch);
            case CONFIRM -> {
                // Redis must have held a requested amount, or it could not be confirmed.
                free -= requested.getOrDefault(branch, 0L);
                finish(change);
            }
            case RELEASE -> {
                free += held.getOrDefault(branch, 0L);
                finish(change);
            }
            case GIVE_BACK -> {
                if (refunded.add(branch)) {
                    free += change.amount();
                    last = change;
                }
            }
            default -> throw new IllegalArgumentException(change.kind().name());
        }
    }

    private void finish(Change change) {
        requested.remove(change.key());
        held.remove(change.key());
        if (finished.add(change.key())) {
            last = change;
        }
    }

    /** The last line that moved an amount; null if there is none. */
    @Nullable
    Change last() {
        return last;
    }

    /** A request without a response is held if enough is free: either its Try has succeeded, or its Cancel will follow. */
    AccountState state() {
        Map<String, Long> holds = new LinkedHashMap<>(held);
        long left = free;
        for (Map.Entry<String, Long> request : requested.entrySet()) {
            if (request.getValue() <= left) {
                left -= request.getValue();
                holds.put(request.getKey(), request.getValue());
            }
        }
        return new AccountState(version, left, holds, History.LEGACY);
    }
}

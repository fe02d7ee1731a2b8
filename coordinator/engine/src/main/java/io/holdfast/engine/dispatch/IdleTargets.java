package io.holdfast.engine.dispatch;

import java.util.LinkedHashMap;

/** Remembers the limits of targets without pending calls, so that a short gap in the traffic does not restart their ramp. */
final class IdleTargets {
    /** After a longer gap, the participant may have been replaced by a cold one. */
    private static final long KEEP_NANOS = 10_000_000_000L;
    private static final int MAX_TARGETS = 1_024;

    private final LinkedHashMap<String, Target> byName = new LinkedHashMap<>();

    void add(Target target) {
        byName.put(target.name, target);
        if (byName.size() > MAX_TARGETS) {
            byName.pollFirstEntry();
        }
    }

    /** Returns {@code created}, with the limit of its predecessor if there is a recent one. */
    Target resume(Target created, long nowNanos) {
        Target idle = byName.remove(created.name);
        if (idle != null && idle.nanosSinceLastCall(nowNanos) < KEEP_NANOS) {
            created.continueFrom(idle);
        }
        return created;
    }
}

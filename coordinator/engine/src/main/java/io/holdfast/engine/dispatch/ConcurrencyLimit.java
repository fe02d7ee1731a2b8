package io.holdfast.engine.dispatch;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** The configured maximum of concurrent calls to one participant, shared by all its targets. Owned by the dispatcher. */
final class ConcurrencyLimit {

    private final int maxCalls;
    private final Set<Target> blocked = new LinkedHashSet<>();
    private int inFlight;

    ConcurrencyLimit(int maxCalls) {
        this.maxCalls = maxCalls;
    }

    int available() {
        return Math.max(0, maxCalls - inFlight);
    }

    void started(int calls) {
        inFlight += calls;
    }

    /** Remembers a target that has missed its turn. */
    void block(Target target) {
        blocked.add(target);
    }

    /** Frees one call and resumes the blocked targets, longest wait first. */
    void ended(Consumer<Target> resume) {
        inFlight--;
        blocked.forEach(resume);
        blocked.clear();
    }
}

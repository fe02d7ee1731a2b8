package io.holdfast.agent.lifecycle;

import io.holdfast.agent.cache.Recent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;

/** Admits phase 2 calls by the state of the Spring contexts that use Seata. A process without one is always ready. Thread-safe. */
final class Readiness {

    private enum State {
        STARTING, RUNNING, CLOSING
    }

    private final Map<Object, State> contexts = new WeakHashMap<>();
    private final Recent<Boolean> joinedDuringStartup = new Recent<>();
    private final List<String> runningXids = new ArrayList<>();
    private boolean hasClosedContext;

    synchronized void starting(Object context) {
        contexts.put(context, State.STARTING);
    }

    synchronized void started(Object context) {
        contexts.replace(context, State.STARTING, State.RUNNING);
    }

    synchronized void joined(String xid) {
        if (contexts.containsValue(State.STARTING)) {
            joinedDuringStartup.add(xid, true);
        }
    }

    /** A call that is admitted must {@link #leave}. */
    synchronized boolean tryEnter(String xid) {
        if (contexts.containsValue(State.CLOSING) || hasClosedContext && contexts.isEmpty()
                || contexts.containsValue(State.STARTING) && joinedDuringStartup.get(xid) == null) {
            return false;
        }
        runningXids.add(xid);
        return true;
    }

    synchronized void leave(String xid) {
        runningXids.remove(xid);
        notifyAll();
    }

    /** Waits for the admitted calls, and returns the xids of those that are still running. */
    synchronized List<String> drain(Object context, Duration timeout) {
        if (contexts.replace(context, State.CLOSING) == null) {
            return new ArrayList<>();
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            while (!runningXids.isEmpty() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new ArrayList<>(runningXids);
    }

    synchronized void closed(Object context) {
        hasClosedContext |= contexts.remove(context) != null;
    }
}

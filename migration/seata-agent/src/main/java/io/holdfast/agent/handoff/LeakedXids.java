package io.holdfast.agent.handoff;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** An xid that outlasts its work on a pooled thread. Later work would join its transaction, succeed, and be rolled back with it. Thread-safe. */
public final class LeakedXids {

    private static final String REMEDY = " Commit or roll back after every begin(), and unbind after every bind(), in a finally block";
    /** The undecided transactions that the application has begun through the API, until their timeouts. */
    private static final Map<String, Launch> LAUNCHES = new ConcurrentHashMap<>();
    private static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "holdfast-launches");
        thread.setDaemon(true);
        return thread;
    });

    static {
        TIMER.setRemoveOnCancelPolicy(true);
    }

    private static final class Launch {
        final Thread thread = Thread.currentThread();
        volatile boolean isBound;
        volatile @Nullable Future<?> timeout;
    }

    private LeakedXids() {
    }

    /** For threads without a known end of their work, such as the listeners of a broker. Call it before the xid is bound. */
    public static void watch(String xid, int timeoutMillis) {
        Launch launch = new Launch();
        LAUNCHES.put(xid, launch);
        launch.timeout = TIMER.schedule(() -> {
            if (LAUNCHES.remove(xid) != null && launch.isBound) {
                Veto.raiseIncident(xid, "the thread that has begun this transaction still has its xid at the timeout."
                        + " Unless it is only slow, work that it has reported as successful is rolled back." + REMEDY);
            }
        }, timeoutMillis, TimeUnit.MILLISECONDS);
    }

    static void noteBinding(String xid, boolean isBound) {
        Launch launch = LAUNCHES.get(xid);
        if (launch != null && launch.thread.equals(Thread.currentThread())) {
            launch.isBound = isBound;
        }
    }

    static void noteDecision(String xid) {
        Launch launch = LAUNCHES.remove(xid);
        Future<?> timeout = launch == null ? null : launch.timeout;
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    /** For a request that has begun without an xid. */
    public static void dropAfterRequest(String xid) {
        unbind();
        if (LAUNCHES.containsKey(xid)) {
            Veto.raiseIncident(xid,
                    "a request has ended without deciding its transaction, whose work is rolled back." + REMEDY);
        }
    }

    /** For a worker between two tasks. The next one may have been meant to continue an undecided transaction. It never throws. */
    static void dropBeforeTask() {
        String xid = Seata.xid();
        if (xid == null) {
            return;
        }
        try {
            unbind();
            if (mayBeUndecided(xid)) {
                Veto.raiseIncident(xid, "a task has left its xid on a pooled thread." + REMEDY);
            }
        } catch (RuntimeException e) {
            Logger.getLogger(Veto.class.getName()).log(Level.SEVERE, "Cannot unbind the leaked xid " + xid, e);
        }
    }

    private static boolean mayBeUndecided(String xid) {
        try {
            return LAUNCHES.containsKey(xid) || Seata.statusOf(xid).equals("Begin");
        } catch (Exception unreachable) {
            return true;
        }
    }

    private static void unbind() {
        Members.call(Seata.context(), "unbindBranchType");
        Members.call(Seata.context(), "unbind");
    }
}

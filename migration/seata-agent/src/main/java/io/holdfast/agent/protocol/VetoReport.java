package io.holdfast.agent.protocol;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Queue;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;

/** A veto on its way to the server. After an outage it is sent again, and then either prevents the commit or becomes an incident. Immutable. */
final class VetoReport {

    /** Holdfast reads a report for this branch as a veto. */
    private static final long BRANCH_ID = Long.MIN_VALUE;
    /** Only the transactions in progress at the start of an outage can be vetoed during it. */
    private static final int MAX_UNDELIVERED = 20_000;
    private static final long RETRY_MILLIS = 1_000;
    private static final Queue<VetoReport> UNDELIVERED = new ArrayBlockingQueue<>(MAX_UNDELIVERED);
    private static final AtomicBoolean HAS_TIMER = new AtomicBoolean();

    private final String xid;
    private final String reason;
    private final String status;

    VetoReport(String xid, String reason, String status) {
        this.xid = xid;
        this.reason = reason;
        this.status = status;
    }

    /** Returns whether the server has stored it. */
    boolean deliver() {
        try {
            send();
            return true;
        } catch (Exception e) {
            logFailure(e);
            if (isUnanswered(e) && UNDELIVERED.offer(this) && !HAS_TIMER.getAndSet(true)) {
                new Timer("holdfast-vetoes", true).schedule(new TimerTask() {
                    @Override
                    public void run() {
                        redeliver();
                    }
                }, RETRY_MILLIS, RETRY_MILLIS);
            }
            return false;
        }
    }

    private void logFailure(Exception failure) {
        Logger.getLogger(Veto.class.getName()).log(Level.SEVERE, "Cannot deliver the veto of " + xid + ": " + reason,
                failure);
    }

    private static void redeliver() {
        for (VetoReport report; (report = UNDELIVERED.poll()) != null;) {
            try {
                report.send();
            } catch (Exception e) {
                // Another xid can lead to another node.
                if (isUnanswered(e) && UNDELIVERED.offer(report)) {
                    return;
                }
                report.logFailure(e);
            }
        }
    }

    /** An error response has no cause. The server itself records a report that it has received but could not store. */
    private static boolean isUnanswered(Exception failure) {
        return failure.getCause() != null;
    }

    private void send() {
        Members.call(Members.get(Seata.type("rm.DefaultResourceManager"), "get"), "branchReport",
                Members.field(Seata.type("core.model.BranchType"), "AT"), xid, BRANCH_ID,
                Members.field(Seata.type("core.model.BranchStatus"), status), reason);
    }
}

package io.holdfast.agent.handoff;

import io.holdfast.agent.protocol.Veto;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** The state of a task that lacks the xid of the transaction that submitted it. */
public final class LostXid {

    private LostXid() {
    }

    public static boolean isPresent() {
        return ThreadOrigins.current().lost() != null;
    }

    /**
     * Vetoes the AT or XA transaction of this thread, and keeps refusing the work of its tasks after the thread has left it. This is also an
     * incident, because the work may continue on a thread that is not followed.
     */
    public static void vetoPendingTasks(String reason) {
        Origin origin = ThreadOrigins.current().forNewTask();
        if (origin != null && !origin.isOf(LocalFence.NO_XID)) {
            origin.veto(reason);
            Veto.raiseIncident(origin.xid,
                    reason + ". No rollback undoes what it has written on an event loop or a timer");
        }
    }

    /** Follows the tasks of a fenced method, until the returned code has run. */
    public static Runnable followFence(String xid, Submitter submitter) {
        // The requests of these tasks belong to the phase 2.
        return OutboundStep.current().filter(step -> submitter == Submitter.FENCED_PHASE_TWO)
                .map(step -> step.restrictTasks(xid, submitter))
                .orElseGet(() -> ThreadOrigins.current().enterFence(new Origin(xid, submitter)));
    }

    /** Like {@link #followFence}, for a service without an xid. The consumer receives the reason of a refusal, on any thread. */
    public static Runnable followLocalFence(Submitter submitter, Consumer<String> fail) {
        return ThreadOrigins.current().enterFence(new LocalFence(submitter, fail));
    }

    /** Treats this thread as a task of the transaction, until it binds an xid or the returned code has run. */
    public static Runnable followUnboundRequest(String xid) {
        return ThreadOrigins.current().enterRequest(xid);
    }

    /** Has an effect only in the task of an AT or XA transaction. */
    public static void vetoFromTask(String reason) {
        Origin origin = ThreadOrigins.current().lost();
        if (origin != null && origin.submitter == Submitter.TRANSACTION) {
            origin.veto(reason);
        }
    }

    /** Raises an incident if this task has outlasted its transaction, whose caller may have seen a success without the refused work. */
    public static void reportLateRefusal(String reason) {
        Origin origin = ThreadOrigins.current().outlasted();
        if (origin != null) {
            Veto.raiseIncident(origin.xid, "a task has been refused after the end of its transaction: " + reason);
        }
    }

    /** Throws only in the task of an AT or XA transaction, after its veto. */
    public static void refuseRead(String reason) throws SQLException {
        Origin origin = ThreadOrigins.current().lost();
        if (origin != null && origin.submitter == Submitter.TRANSACTION && origin.veto(reason)) {
            throw new SQLException(Veto.refuse(reason));
        }
    }

    /** Throws only in the task of a fenced method. Binding the xid would not bring its write under the fence. */
    public static void refuseUnfencedWrite(BooleanSupplier isUnmanaged) throws SQLException {
        Origin origin = ThreadOrigins.current().outsideFence();
        String reason = "a write would survive a rollback, because a fenced method or a state has handed it to another thread."
                + " Run it on the thread of that method";
        if (origin != null && !isUnmanaged.getAsBoolean() && origin.veto(reason)) {
            throw new SQLException(Veto.refuse(reason));
        }
    }

    /** Throws only in a task without the xid, after a veto of its transaction. */
    public static <E extends Exception> void refuse(String work, Function<String, E> refusal) throws E {
        Origin origin = ThreadOrigins.current().lost();
        if (origin == null) {
            return;
        }
        String reason = work + " would survive a rollback, because its global transaction has handed it to the thread '"
                + Thread.currentThread().getName()
                + "' without the xid. Run it on the thread of the transaction."
                + " Declare independent work with Seata's propagation NOT_SUPPORTED";
        if (origin.veto(reason)) {
            throw refusal.apply(Veto.refuse(reason));
        }
    }
}

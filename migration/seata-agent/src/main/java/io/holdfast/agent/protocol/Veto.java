package io.holdfast.agent.protocol;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Prevents the commit of a global transaction, even if the application or its framework discards an exception. Thread-safe. */
public final class Veto {

    public static final String MANUAL = "docs/reference/seata-agent.md";

    /** Holdfast reads a report for this branch as a veto. */
    private static final long BRANCH_ID = Long.MIN_VALUE;
    private static final int MAX_REASON_CHARS = 1_000;
    private static final Recent<String> REASONS = new Recent<>();
    private static final ThreadLocal<@Nullable Consumer<String>> OBSERVER = new ThreadLocal<>();

    private Veto() {
    }

    /**
     * Vetoes the transaction of this thread, if any, and returns the message for the exception that the caller throws.
     *
     * @param reason what was refused and what to do instead. The server logs it, so it contains no business data
     */
    public static String refuse(String reason) {
        Optional.ofNullable(OBSERVER.get()).ifPresent(observer -> observer.accept(reason));
        String xid = Seata.xid();
        if (xid != null) {
            cast(xid, reason);
        }
        return "Holdfast agent: " + reason + ". See " + MANUAL;
    }

    /** Passes the reason of each refusal on this thread to the observer, until the returned code has run. */
    public static Runnable observe(Consumer<String> observer) {
        Consumer<String> outer = OBSERVER.get();
        OBSERVER.set(outer == null ? observer : observer.andThen(outer));
        return () -> OBSERVER.set(outer);
    }

    /** Returns once the server has stored the veto, or the request has failed. A commit from this process fails either way. */
    public static void cast(String xid, String reason) {
        send(xid, reason, "PhaseOne_Failed");
    }

    /** The server raises an incident, whatever the decision was. */
    public static void raiseIncident(String xid, String reason) {
        send(xid, reason, "PhaseTwo_RollbackFailed_Unretryable");
    }

    private static void send(String xid, String reason, String status) {
        String shortened = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
        REASONS.add(xid, shortened);
        try {
            Object type = Members.field(Seata.type("core.model.BranchType"), "AT");
            Members.call(Members.get(Seata.type("rm.DefaultResourceManager"), "get"), "branchReport", type, xid,
                    BRANCH_ID,
                    Members.field(Seata.type("core.model.BranchStatus"), status), shortened);
        } catch (Exception e) {
            Logger.getLogger(Veto.class.getName()).log(Level.SEVERE,
                    "Cannot deliver the veto of " + xid + ": " + reason, e);
        }
    }

    static @Nullable String reasonFor(String xid) {
        return REASONS.get(xid);
    }
}

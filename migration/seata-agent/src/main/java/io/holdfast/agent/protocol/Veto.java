package io.holdfast.agent.protocol;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Seata;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prevents the commit of a global transaction, even if the application or its framework discards an exception. Thread-safe. */
public final class Veto {

    public static final String MANUAL = "docs/reference/seata-agent.md";

    private static final int MAX_REASON_CHARS = 1_000;
    private static final Recent<String> REASONS = new Recent<>();
    private static final Recent<String> UNDELIVERED = new Recent<>();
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
        return describe(reason);
    }

    private static String describe(String reason) {
        return "Holdfast agent: " + reason + ". See " + MANUAL;
    }

    /** Passes the reason of each refusal on this thread to the observer, until the returned code has run. */
    public static Runnable observe(Consumer<String> observer) {
        Consumer<String> outer = OBSERVER.get();
        OBSERVER.set(outer == null ? observer : observer.andThen(outer));
        return () -> OBSERVER.set(outer);
    }

    /** Returns whether the server has stored the veto. A commit from this process fails either way. */
    public static boolean cast(String xid, String reason) {
        return send(xid, reason, "PhaseOne_Failed");
    }

    /** The server raises an incident, whatever the decision was. */
    public static void raiseIncident(String xid, String reason) {
        send(xid, reason, "PhaseTwo_RollbackFailed_Unretryable");
    }

    private static boolean send(String xid, String reason, String status) {
        String shortened = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
        REASONS.add(xid, shortened);
        boolean isDelivered = new VetoReport(xid, shortened, status).deliver();
        if (!isDelivered) {
            UNDELIVERED.add(xid, shortened);
            PendingResponses.fail(xid);
        }
        return isDelivered;
    }

    /**
     * For a service that is about to report success. The retries of a veto end with its process, so only a failure is certain to reach the
     * launcher.
     *
     * @param xid that of the request
     */
    public static void requireDelivered(String xid) {
        String reason = UNDELIVERED.get(xid);
        if (reason != null) {
            throw new IllegalStateException(
                    describe("this request fails because Holdfast has not received its veto: " + reason));
        }
    }

    static @Nullable String reasonFor(String xid) {
        return REASONS.get(xid);
    }
}

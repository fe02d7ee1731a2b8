package io.holdfast.client.internal.trace;

import io.holdfast.client.internal.link.BaggageHeader;
import io.holdfast.client.internal.link.TraceContext;

/**
 * Describes a span to start.
 *
 * @param type          the attribute {@code txn.type}
 * @param phase         the attribute {@code txn.phase}
 * @param gid           the attribute {@code txn.id}
 * @param correlationId the attribute and baggage member {@code txn.correlation_id}, not encoded
 * @param subject       the name of the branch or step; empty for a transaction
 * @param branchId      the attribute {@code txn.branch_id}; empty for a transaction
 * @param parent        the parent span and baggage to restore. If it has no {@code traceparent}, the parent is the thread's current span
 */
public record SpanInfo(Kind kind, String type, String phase, String gid, String correlationId, String subject,
        String branchId, TraceContext parent) {

    public static final String TYPE = "txn.type";
    public static final String PHASE = "txn.phase";
    public static final String ID = "txn.id";
    public static final String CORRELATION_ID = BaggageHeader.CORRELATION_ID;
    public static final String BRANCH_ID = "txn.branch_id";

    /** The work that a span covers. */
    public enum Kind {
        /** A caller runs, starts or resumes a transaction, or submits a message. */
        TRANSACTION,
        /** A caller calls a Try, in this process or in another one. */
        TRY,
        /** A participant handles a call from the coordinator or from another service. */
        DELIVERY,
        /** A workflow runs a step or its undo. A replayed step has no span. */
        STEP
    }

    /** For example {@code tcc transaction}, {@code confirm stock} or {@code step pay}. */
    public String name() {
        return kind == Kind.TRANSACTION ? type + " " + phase : phase + " " + subject;
    }
}

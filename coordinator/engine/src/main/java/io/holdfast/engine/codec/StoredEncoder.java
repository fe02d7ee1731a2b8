package io.holdfast.engine.codec;

import io.holdfast.core.Branch;
import io.holdfast.core.Finished;
import io.holdfast.core.KindTerms;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Snapshot;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.core.TransactionSpec;
import io.holdfast.core.Unfinished;
import io.holdfast.wire.store.v1.CutHeader;
import io.holdfast.wire.store.v1.FinishedChunk;
import io.holdfast.wire.store.v1.FinishedTransaction;
import io.holdfast.wire.store.v1.Hold;
import io.holdfast.wire.store.v1.Progress;
import io.holdfast.wire.store.v1.State;
import io.holdfast.wire.store.v1.StoredBranch;
import io.holdfast.wire.store.v1.StoredTransaction;
import io.holdfast.wire.store.v1.UnfinishedTransaction;
import java.util.List;

/** Converts transactions and snapshot headers to messages of the store. Thread-safe: no state. */
public final class StoredEncoder {

    private StoredEncoder() {
    }

    /** The bytes of a {@link CutHeader}. */
    public static byte[] header(Snapshot.Header header) {
        CutHeader.Builder to = CutHeader.newBuilder().setSequence(header.sequence()).setNowMillis(header.nowMillis())
                .setWallMillis(header.wallMillis()).setBootNumber(header.bootNumber())
                .setActiveVersion(header.activeVersion()).setLimits(CommandEncoder.limits(header.limits()))
                .setCreatedOrdinals(header.createdOrdinals()).setFinishedOrdinals(header.finishedOrdinals())
                .setFinishedKept(header.finishedKept()).setEvictedThrough(header.evictedThrough());
        for (StoredValue value : header.values()) {
            to.addValuesBuilder().setNamespace(value.namespace()).setKey(value.key()).setValue(value.value())
                    .setVersion(value.version()).setCreatedWallMillis(value.createdWallMillis())
                    .setUpdatedWallMillis(value.updatedWallMillis());
        }
        return to.build().toByteArray();
    }

    /** The bytes of an {@link UnfinishedTransaction}. */
    public static byte[] unfinished(Unfinished unfinished) {
        return UnfinishedTransaction.newBuilder().setOrdinal(unfinished.ordinal())
                .setTransaction(transaction(unfinished.transaction())).build().toByteArray();
    }

    /** The bytes of a {@link FinishedChunk}. */
    public static byte[] chunk(List<Finished> rows) {
        FinishedChunk.Builder to = FinishedChunk.newBuilder();
        rows.forEach(row -> to.addFinished(finished(row)));
        return to.build().toByteArray();
    }

    private static FinishedTransaction finished(Finished finished) {
        FinishedTransaction.Builder to = FinishedTransaction.newBuilder().setFinishedOrdinal(finished.finishedOrdinal())
                .setOrdinal(finished.ordinal()).setFinishedSequence(finished.finishedSequence())
                .setTransaction(transaction(finished.transaction()));
        finished.payloads().forEach(payload -> to.addPayloads(CommandEncoder.bytes(payload)));
        return to.build();
    }

    private static StoredTransaction transaction(Transaction transaction) {
        TransactionSpec spec = transaction.terms();
        StoredTransaction.Builder to = StoredTransaction.newBuilder().setGid(spec.gid())
                .setMode(CommandEncoder.mode(spec.mode())).setState(state(transaction.state()))
                .setCreatedSequence(spec.createdSequence()).setCreatedWallMillis(spec.createdWallMillis())
                .setDeadlineMillis(spec.deadlineMillis()).setDeadlineAtMillis(spec.deadlineAtMillis())
                .setUpdatedWallMillis(transaction.updatedWallMillis())
                .setDecidedWallMillis(transaction.decidedWallMillis())
                .setFinishedWallMillis(transaction.finishedWallMillis())
                .setProgressAtMillis(transaction.progressAtMillis()).setFailedAttempts(transaction.failedAttempts())
                .setReason(transaction.reason()).setPaused(transaction.paused()).setAttention(transaction.attention())
                .setHeartbeatAtMillis(transaction.heartbeatAtMillis()).setHold(hold(transaction.hold()));
        for (Branch branch : transaction.branches()) {
            to.addBranches(branch(branch));
        }
        for (Transaction.Audit line : transaction.audit()) {
            to.addAuditBuilder().setWallMillis(line.wallMillis()).setAction(CommandEncoder.action(line.action()))
                    .setActor(line.actor()).setReason(line.reason()).setStateBefore(state(line.stateBefore()));
        }
        // Defaults are left out: they are the same for nearly all transactions, and absence is part of the format.
        if (!spec.attributes().equals(StoredDecoder.ABSENT_ATTRIBUTES)) {
            to.setAttributes(CommandEncoder.attributes(spec.attributes()));
        }
        if (!spec.policy().equals(StoredDecoder.ABSENT_POLICY)) {
            to.setPolicy(CommandEncoder.policy(spec.policy()));
        }
        if (!spec.order().equals(SagaOrder.SEQUENTIAL)) {
            to.setOrder(CommandEncoder.order(spec.order()));
        }
        if (!spec.kindTerms().equals(KindTerms.of(spec.mode()))) {
            to.setKindTerms(KindCodec.encode(spec.kindTerms()));
        }
        if (!transaction.workflow().isEmpty()) {
            to.setWorkflow(WorkflowCodec.encode(transaction.workflow()));
        }
        return to.build();
    }

    private static StoredBranch branch(Branch branch) {
        StoredBranch.Builder to = StoredBranch.newBuilder().setBranchId(branch.branchId())
                .setForwardUrl(branch.forwardUrl()).setBackwardUrl(branch.backwardUrl())
                .setPayloadBytes(branch.payloadBytes()).setPayloadCrc32C(branch.payloadCrc32c())
                .setAwaitsTry(branch.tryResultBytes() == Branch.TRY_AWAITED)
                .setOfEarlierRun(branch.tryResultBytes() == Branch.OF_EARLIER_RUN)
                .setForward(progress(branch.forward())).setBackward(progress(branch.backward()))
                .setAlreadyDone(branch.alreadyDone()).setLastError(branch.lastError())
                .setForwardDoneWallMillis(branch.forwardDoneWallMillis())
                .setBackwardDoneWallMillis(branch.backwardDoneWallMillis());
        if (branch.tryResultBytes() >= 0) {
            to.setTryResultBytes(branch.tryResultBytes());
        }
        if (branch.step() != null) {
            to.setStep(KindCodec.encode(branch.step()));
        }
        if (branch.forwardSummary() != null) {
            to.setForwardSummary(CommandEncoder.summary(branch.forwardSummary()));
        }
        if (branch.backwardSummary() != null) {
            to.setBackwardSummary(CommandEncoder.summary(branch.backwardSummary()));
        }
        if (branch.resource() != null) {
            to.setResource(ResourceCodec.encode(branch.resource()));
        }
        return to.build();
    }

    private static State state(io.holdfast.api.State state) {
        return switch (state) {
            case TRYING -> State.STATE_TRYING;
            case CONFIRMING -> State.STATE_CONFIRMING;
            case CANCELLING -> State.STATE_CANCELLING;
            case RUNNING -> State.STATE_RUNNING;
            case COMPENSATING -> State.STATE_COMPENSATING;
            case CONFIRMED -> State.STATE_CONFIRMED;
            case CANCELLED -> State.STATE_CANCELLED;
            case SETTLED_BY_HAND -> State.STATE_SETTLED_BY_HAND;
        };
    }

    private static Progress progress(Branch.Progress progress) {
        return switch (progress) {
            case IDLE -> Progress.PROGRESS_IDLE;
            case OWED -> Progress.PROGRESS_OWED;
            case DONE -> Progress.PROGRESS_DONE;
            case FAILED -> Progress.PROGRESS_FAILED;
            case ABANDONED -> Progress.PROGRESS_ABANDONED;
        };
    }

    private static Hold hold(io.holdfast.core.Hold hold) {
        return switch (hold) {
            case NONE -> Hold.HOLD_UNSPECIFIED;
            case HELD -> Hold.HOLD_HELD;
            case RELEASED -> Hold.HOLD_RELEASED;
        };
    }
}

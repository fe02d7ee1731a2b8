package io.holdfast.core;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.lock.RowLocks;
import org.jspecify.annotations.Nullable;

/**
 * A branch as the core knows it. Immutable. Its payloads are in the payload store; only their sizes are state.
 *
 * @param branchId           unique within the transaction
 * @param forwardUrl         Confirm or action; empty means nothing to call
 * @param backwardUrl        Cancel or compensation; empty means nothing to call
 * @param payloadBytes       size of the payload
 * @param payloadCrc32c      checksum of the payload; it distinguishes registrations with payloads of the same size
 * @param tryResultBytes     size of the Try result; one of the negative constants if there is none
 * @param forward            how far Confirm or action is
 * @param backward           how far Cancel or compensation is
 * @param alreadyDone        whether the participant's last success said that the work had been done before
 * @param lastError          the kind of the last error, as text; empty for none
 * @param forwardDoneWallMillis  wall time of the definite answer; 0 for none
 * @param backwardDoneWallMillis wall time of the definite answer; 0 for none
 * @param step                   the workflow step that this branch records; null in other kinds
 * @param forwardSummary         the attempts of Confirm or action; null if none are recorded
 * @param backwardSummary        the attempts of Cancel or compensation; null if none are recorded
 * @param resource               null unless a connected resource manager completes it
 */
public record Branch(String branchId, String forwardUrl, String backwardUrl, int payloadBytes, int payloadCrc32c,
        int tryResultBytes,
        Progress forward, Progress backward, boolean alreadyDone, String lastError, long forwardDoneWallMillis,
        long backwardDoneWallMillis, @Nullable WorkflowStep step, @Nullable CallSummary forwardSummary,
        @Nullable CallSummary backwardSummary, @Nullable Resource resource) {

    /** Try has returned nothing, or its result was not given. */
    public static final int NO_RESULT = -1;
    /** Another process than the one that decides calls Try, and has not recorded its success. */
    public static final int TRY_AWAITED = -2;
    /** The transaction was begun again after this branch was registered; see {@link Reruns}. */
    public static final int OF_EARLIER_RUN = -3;

    /** How far one operation of a branch is. */
    public enum Progress {
        /** Not requested yet. */
        IDLE,
        /** Owed: called until it is answered. */
        OWED,
        /** Answered with success, or there was nothing to call. */
        DONE,
        /** Answered with failure: a rejected action, or a resource that is blocked until an operator retries it. */
        FAILED,
        /** Action only: given up while owed; it may have run. */
        ABANDONED
    }

    /** A branch that is not a workflow step and has no call summaries. */
    public Branch(String branchId, String forwardUrl, String backwardUrl, int payloadBytes, int payloadCrc32c,
            int tryResultBytes, Progress forward, Progress backward, boolean alreadyDone, String lastError,
            long forwardDoneWallMillis, long backwardDoneWallMillis) {
        this(branchId, forwardUrl, backwardUrl, payloadBytes, payloadCrc32c, tryResultBytes, forward, backward,
                alreadyDone, lastError, forwardDoneWallMillis, backwardDoneWallMillis, null, null, null, null);
    }

    static Branch of(BranchSpec spec, boolean awaitsTry, SharedTexts texts) {
        return new Branch(texts.shared(spec.branchId()), texts.shared(spec.forwardUrl()),
                texts.shared(spec.backwardUrl()), spec.payload().sizeBytes(),
                spec.payload().crc32c(), awaitsTry ? TRY_AWAITED : NO_RESULT,
                Progress.IDLE, Progress.IDLE, false, "", 0, 0);
    }

    /**
     * Whether it was registered as {@code spec} says; payloads are compared by size and checksum. Its addresses may have been
     * {@linkplain Command.Bind bound} since.
     */
    public boolean sameAs(BranchSpec spec) {
        return branchId.equals(spec.branchId()) && includes(forwardUrl, spec.forwardUrl())
                && includes(backwardUrl, spec.backwardUrl()) && hasPayload(spec.payload());
    }

    /** Compares size and checksum. */
    public boolean hasPayload(Payload payload) {
        return payloadBytes == payload.sizeBytes() && payloadCrc32c == payload.crc32c();
    }

    private static boolean includes(String recordedUrl, String givenUrl) {
        if (recordedUrl.equals(givenUrl)) {
            return true;
        }
        BranchAddress recorded = BranchAddress.tryParse(recordedUrl);
        BranchAddress given = BranchAddress.tryParse(givenUrl);
        return recorded != null && given != null && recorded.includes(given);
    }

    /** Its address with this branch name, preferably that of the forward operation; null if it has none. */
    public @Nullable BranchAddress address(String name) {
        BranchAddress address = BranchAddress.tryParse(forwardUrl);
        if (address == null || !address.name().equals(name)) {
            address = BranchAddress.tryParse(backwardUrl);
        }
        return address != null && address.name().equals(name) ? address : null;
    }

    /** The progress of an operation on the forward or backward side. */
    public Progress progress(Operation operation) {
        return operation.isForward() ? forward : backward;
    }

    /** The attempts of an operation; null if none are recorded. */
    public @Nullable CallSummary summary(Operation operation) {
        return operation.isForward() ? forwardSummary : backwardSummary;
    }

    /** The rows that it holds. */
    public RowLocks locks() {
        return resource == null ? RowLocks.NONE : resource.locks();
    }

    /** Spring only logs an exception in a transaction listener, or when it closes a connection, which prepares an XA branch. */
    public boolean preventsCommit() {
        return isRefused() || resource != null && resource.type() == ResourceType.XA && resource.hasFailed();
    }

    /** Whether it records a resource that was not allowed to start. It is never called, and its transaction cannot commit. */
    public boolean isRefused() {
        return resource != null && resource.hasFailed() && forwardUrl().isEmpty() && backwardUrl().isEmpty();
    }

    /** See {@link Resource#canBlock}. */
    public boolean canBlock() {
        return resource != null && resource.canBlock();
    }

    /** Where an operation is called. */
    public String url(Operation operation) {
        return operation.isForward() ? forwardUrl : backwardUrl;
    }

    Branch withForward(Progress progress, long doneWallMillis) {
        return new Branch(branchId, forwardUrl, backwardUrl, payloadBytes, payloadCrc32c, tryResultBytes, progress,
                backward,
                alreadyDone, lastError, doneWallMillis, backwardDoneWallMillis, step, forwardSummary, backwardSummary,
                resource);
    }

    Branch withBackward(Progress progress, long doneWallMillis) {
        return new Branch(branchId, forwardUrl, backwardUrl, payloadBytes, payloadCrc32c, tryResultBytes, forward,
                progress,
                alreadyDone, lastError, forwardDoneWallMillis, doneWallMillis, step, forwardSummary, backwardSummary,
                resource);
    }

    Branch with(Operation operation, Progress progress, long doneWallMillis) {
        return operation.isForward() ? withForward(progress, doneWallMillis) : withBackward(progress, doneWallMillis);
    }

    Branch withUrls(String newForwardUrl, String newBackwardUrl) {
        return new Branch(branchId, newForwardUrl, newBackwardUrl, payloadBytes, payloadCrc32c, tryResultBytes, forward,
                backward, alreadyDone, lastError, forwardDoneWallMillis, backwardDoneWallMillis, step, forwardSummary,
                backwardSummary, resource);
    }

    Branch withTryResultBytes(int bytes) {
        return new Branch(branchId, forwardUrl, backwardUrl, payloadBytes, payloadCrc32c, bytes, forward, backward,
                alreadyDone,
                lastError, forwardDoneWallMillis, backwardDoneWallMillis, step, forwardSummary, backwardSummary,
                resource);
    }

    Branch withOutcomeNote(boolean nowAlreadyDone, String error) {
        return new Branch(branchId, forwardUrl, backwardUrl, payloadBytes, payloadCrc32c, tryResultBytes, forward,
                backward,
                nowAlreadyDone, error, forwardDoneWallMillis, backwardDoneWallMillis, step, forwardSummary,
                backwardSummary, resource);
    }

    Branch withSummary(Operation operation, CallSummary summary) {
        return new Branch(branchId, forwardUrl, backwardUrl, payloadBytes, payloadCrc32c, tryResultBytes, forward,
                backward, alreadyDone, lastError, forwardDoneWallMillis, backwardDoneWallMillis, step,
                operation.isForward() ? summary : forwardSummary, operation.isForward() ? backwardSummary : summary,
                resource);
    }

    Branch withPayload(Payload payload) {
        return new Branch(branchId, forwardUrl, backwardUrl, payload.sizeBytes(), payload.crc32c(), tryResultBytes,
                forward, backward, alreadyDone, lastError, forwardDoneWallMillis, backwardDoneWallMillis, step,
                forwardSummary, backwardSummary, resource);
    }

    Branch withResource(Resource changed) {
        return new Branch(branchId, forwardUrl, backwardUrl, payloadBytes, payloadCrc32c, tryResultBytes, forward,
                backward, alreadyDone, lastError, forwardDoneWallMillis, backwardDoneWallMillis, step, forwardSummary,
                backwardSummary, changed);
    }

    Branch withStep(WorkflowStep recorded) {
        return new Branch(branchId, forwardUrl, backwardUrl, payloadBytes, payloadCrc32c, tryResultBytes, forward,
                backward, alreadyDone, lastError, forwardDoneWallMillis, backwardDoneWallMillis, recorded,
                forwardSummary, backwardSummary, resource);
    }
}

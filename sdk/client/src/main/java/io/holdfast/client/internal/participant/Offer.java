package io.holdfast.client.internal.participant;

import io.holdfast.api.CancelledException;
import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.api.internal.MessageLabels;
import io.holdfast.client.Outcome;
import io.holdfast.client.internal.contract.Contract;
import io.holdfast.client.internal.framework.Surroundings;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.Batches;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Deliveries;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.ReceivedSignal;
import io.holdfast.client.internal.outcome.Lookups;
import io.holdfast.client.internal.outcome.Reasons;
import io.holdfast.client.internal.payload.Arguments;
import io.holdfast.client.internal.step.StoredStep;
import io.holdfast.client.internal.support.Digests;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.client.internal.trace.Tracing;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Delivery;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import io.holdfast.fence.internal.sdk.Fences;
import io.holdfast.fence.internal.workflow.RecordedResults;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A participant of this process, behind its fence. Thread-safe. */
public final class Offer implements Participant {

    private static final String STEPS = "steps";
    private static final int IMPLEMENTATION_CHARS = 16;
    private static final Logger LOG = LoggerFactory.getLogger(Offer.class);
    private static final String XA = "xa";

    private final Contract contract;
    private final Object participant;
    private final ParticipantAdvice advice;
    private final Fence fence;
    private final Deliveries deliveries;
    private final FenceAccess access;
    private final Link link;
    private final Surroundings surroundings;
    private final Tracing tracing;
    private final Duration timeout;
    private final ExpiredActions expiredActions;
    /** Null if the fence opens no transaction that a wait commits, or the participant may have effects outside it. */
    private final @Nullable EmptyWaits emptyWaits;
    private final Map<Operation, Batches> batches;

    public Offer(Contract contract, Object participant, ParticipantAdvice advice, Fence fence, FenceAccess access,
            Deliveries deliveries, Link link, Tracing tracing, Duration timeout, int confirmBatch,
            Surroundings surroundings) {
        if (contract.isXa() != fence.kind().equals(XA)) {
            throw new IllegalArgumentException(contract + " has the fence " + fence.kind() + "; allowed: "
                    + (contract.isXa()
                            ? "Fence.xa, because the branch declares @Try(xa = true)"
                            : "any other fence, or @Try(xa = true) without Confirm and Cancel"));
        }
        if (contract.returnsResult() && !fence.kind().equals(STEPS)) {
            throw new IllegalArgumentException(contract.forward().getName() + " of " + contract
                    + " returns a value, which only a workflow can. Return void, or use the fence steps");
        }
        this.contract = contract;
        this.participant = participant;
        this.advice = advice;
        this.fence = fence;
        this.access = access;
        this.deliveries = deliveries;
        this.link = link;
        this.surroundings = surroundings;
        this.tracing = tracing;
        this.timeout = timeout;
        this.expiredActions = new ExpiredActions(link, fence);
        this.emptyWaits = fence.skipsUndoOfFailure() && !contract.isXa() && !advice.mayUseOtherSystems()
                ? new EmptyWaits(fence)
                : null;
        this.batches = FencedBatches.of(this, confirmBatch);
    }

    @Override
    public @Nullable Batches batches(Operation operation) {
        return batches.get(operation);
    }

    @Override
    public String branch() {
        return contract.name();
    }

    @Override
    public String fence() {
        return access.address().fence();
    }

    public Contract contract() {
        return contract;
    }

    public FenceAccess access() {
        return access;
    }

    @Override
    public Set<Operation> operations() {
        return contract.isXa()
                ? EnumSet.of(Operation.TRY, Operation.CONFIRM, Operation.CANCEL)
                : contract.operations().keySet();
    }

    @Override
    public Duration timeout() {
        return timeout;
    }

    ParticipantAdvice advice() {
        return advice;
    }

    Surroundings surroundings() {
        return surroundings;
    }

    Link link() {
        return link;
    }

    Tracing tracing() {
        return tracing;
    }

    Object target() {
        return advice.target(participant);
    }

    /** Null if the coordinator does not know the transaction. */
    @Nullable
    Outcome<Void> outcomeOf(String gid) {
        return Lookups.outcome(link, gid);
    }

    boolean isWorkflow() {
        return fence.kind().equals(STEPS);
    }

    boolean skipsUndoOfFailure() {
        return fence.skipsUndoOfFailure();
    }

    Deliveries deliveries() {
        return deliveries;
    }

    ExpiredActions expiredActions() {
        return expiredActions;
    }

    @Override
    public String implementation() {
        Class<?> type = target().getClass();
        // The names of generated classes differ between processes.
        return Proxy.isProxyClass(type) || type.isHidden()
                ? ""
                : Digests.hex(type.getName().replaceFirst("\\$\\$.*", ""), IMPLEMENTATION_CHARS);
    }

    /** For messages. */
    public String participantName() {
        return participant.getClass().getName();
    }

    @Override
    public Answer call(BranchRequest request) {
        try (TraceScope trace = trace(request)) {
            return trace.answered(handle(withOwnTimeout(request), trace));
        }
    }

    /**
     * Phase 2 must succeed even if the transaction began with a timeout that is too short for this branch. The coordinator then stops
     * waiting, and its retry finds the call completed.
     */
    private BranchRequest withOwnTimeout(BranchRequest request) {
        if (request.operation() == Operation.TRY || request.operation() == Operation.ACTION
                || timeout.equals(Link.DEFAULT_CALL_TIMEOUT) || timeout.compareTo(request.timeout()) <= 0) {
            return request;
        }
        return new BranchRequest(request.gid(), request.branchId(), request.operation(), request.address(),
                request.payload(), timeout, request.trace(), request.isMessage());
    }

    TraceScope trace(BranchRequest request) {
        return tracing.delivery(spanType(request), branch(), request);
    }

    private Tracing.Type spanType(BranchRequest request) {
        if (isWorkflow()) {
            return Tracing.Type.WORKFLOW;
        }
        if (request.isMessage()) {
            return Tracing.Type.MESSAGE;
        }
        return contract.isSaga() ? Tracing.Type.SAGA : Tracing.Type.TCC;
    }

    private Answer handle(BranchRequest request, TraceScope trace) {
        Operation operation = request.operation();
        try {
            expiredActions.refuse(request);
            return answer(request, passValid(request));
        } catch (OngoingException e) {
            return new Answer.Ongoing(e.askAgain());
        } catch (RejectedException e) {
            return rejection(request, e.code(), String.valueOf(e.getMessage()));
        } catch (Throwable e) {
            // An Error too: without an answer the call would never be repeated.
            trace.threw(e);
            LOG.atWarn().addKeyValue("branch", contract.name())
                    .addKeyValue("operation", operation.wireName()).setCause(e)
                    .log("Participant call failed: {} of branch {} in transaction {}", operation.wireName(),
                            request.branchId(), request.gid());
            return new Answer.Failed(Reasons.withDatabaseError(e));
        }
    }

    private Passage passValid(BranchRequest request) throws Exception {
        try {
            return pass(request, null);
        } catch (RejectedException invalid) {
            if (invalid.getCause() instanceof InvalidPayloadException && Lookups.isMessage(link, request.gid())
                    && Lookups.label(link, request.gid(), MessageLabels.SAGA) == null) {
                throw new IllegalStateException("the payload of a committed message is invalid: " + invalid.getMessage()
                        + ". It is retried until a release accepts it, or an operator settles it", invalid);
            }
            throw invalid;
        }
    }

    /** The transaction that has started a refund is reported as cancelled, so the refund must not end without its effect. */
    private Answer rejection(BranchRequest request, String code, String reason) {
        if (DerivedGid.isFromConfirm(request.gid())) {
            LOG.atError().log("Branch {} rejected transaction {}, which was"
                    + " started by a Confirm. The effect is lost unless that Confirm checks the outcome: {}",
                    contract.name(),
                    request.gid(), reason);
        }
        if (request.operation() != Operation.ACTION || !DerivedGid.isFromCompensation(request.gid())) {
            if (request.isMessage()) {
                // Not every coordinator flags it.
                LOG.warn("Branch {} rejected message {}, whose sender has committed: {}", contract.name(),
                        request.gid(), reason);
            }
            return new Answer.Rejected(code, reason);
        }
        String remedy = isWorkflow()
                ? "The rejection of a step is recorded, so no retry can succeed: cancel this transaction and"
                        + " issue the refund again. Throw OngoingException from such a step to wait instead"
                : "It is retried until it succeeds or an operator cancels it";
        String problem = "branch " + contract.name() + " rejects a call that is part of a Cancel, Compensate or undo: "
                + reason + ". " + remedy + ". If it may be rejected, name its Saga or message with gid(...)";
        LOG.atError().log(problem);
        return new Answer.Failed(problem);
    }

    private Answer answer(BranchRequest request, Passage passage) {
        Operation operation = request.operation();
        FenceResult result = passage.result();
        if (result == FenceResult.REFUSED) {
            // Only the participant itself gives a definite no to the caller of a Try.
            return operation == Operation.TRY
                    ? new Answer.Failed("this branch was cancelled before its Try", true)
                    : rejection(request, "", "this branch was cancelled before");
        }
        if (!result.isSuccess()) {
            return new Answer.Failed(result.body());
        }
        boolean hasResult = operation == Operation.TRY && contract.returnsHold();
        if (hasResult && result != FenceResult.RAN) {
            return new Answer.Failed("this Try already ran, but its return value was lost");
        }
        return new Answer.Done(result != FenceResult.RAN, hasResult ? contract.result(passage.value()) : null);
    }

    /**
     * Calls Try for a caller in this process.
     *
     * @param shared the caller's own arguments; null if the Try gets a copy, like every other operation
     */
    public Passage tryHere(BranchRequest request, @Nullable List<?> shared) throws Exception {
        try {
            return pass(request, shared);
        } catch (RejectedException e) {
            throw contract.rejections().original(e);
        }
    }

    private Passage pass(BranchRequest request, @Nullable List<?> shared) throws Exception {
        BranchScope scope = new BranchScope(request, this);
        Thread receiver = Thread.currentThread();
        return access.inScope(scope, () -> deliveries.deliver(request,
                () -> receiver.equals(Thread.currentThread()) ? pass(request, scope, shared) : passDuplicate(request)));
    }

    /** A test can duplicate a delivery on another thread. Like a real duplicate, it has a scope of its own. */
    private Passage passDuplicate(BranchRequest request) throws Exception {
        BranchScope scope = new BranchScope(request, this);
        return access.inScope(scope, () -> pass(request, scope, null));
    }

    private Passage pass(BranchRequest request, BranchScope scope, @Nullable List<?> shared) throws Exception {
        Delivery delivery = new Delivery(
                new BranchCall(request.gid(), request.branchId(), request.operation()), request.timeout(),
                undoing(request));
        FencedInvocation.Attempt attempt = (Callable<@Nullable Object> method) -> access.onRoute(request, scope,
                () -> passFence(delivery, scope, () -> behindFence(request, scope, method)));
        while (true) {
            try {
                return new FencedInvocation(contract, request.operation(), attempt)
                        .run(gate -> invoke(request, shared, gate));
            } catch (OngoingException waits) {
                if (!scope.takeOrderedReplay()) {
                    throw waits;
                }
            }
        }
    }

    private Passage passFence(Delivery delivery, BranchScope scope, Callable<@Nullable Object> method)
            throws Exception {
        if (isWorkflow()) {
            return RecordedResults.observe(results -> restoreSignals(scope.gid(), results),
                    () -> fence.pass(delivery, method));
        }
        EmptyWaits waits = emptyWaits;
        Callable<Passage> once = () -> waits == null || !scope.isForward() || Fences.joinsCaller(fence)
                ? fence.pass(delivery, method)
                : EmptyWaits.deliver(() -> fence.pass(delivery, () -> waits.watch(scope, delivery.call(), method)));
        // The writes of the earlier attempt must be rolled back first.
        return skipsUndoOfFailure() ? withNewAttempt(scope, once) : once.call();
    }

    /** A coordinator that was restored from a backup would deliver these signals again, or call them too late. */
    private void restoreSignals(String gid, List<String> results) {
        List<ReceivedSignal> recorded = results.stream().flatMap(result -> new StoredStep(result).signal().stream())
                .toList();
        if (!recorded.isEmpty()) {
            link.restoreSignals(gid, recorded);
        }
    }

    @Nullable
    Object behindFence(BranchRequest request, BranchScope scope, Callable<@Nullable Object> method) throws Exception {
        Callable<@Nullable Object> once = () -> runMethod(request, scope, method);
        return definite(scope, skipsUndoOfFailure() ? once : () -> Offer.<@Nullable Object>withNewAttempt(scope, once));
    }

    /** Runs within the fence, so a result that Confirm could not receive rolls the Try back. */
    private @Nullable Object runMethod(BranchRequest request, BranchScope scope, Callable<@Nullable Object> method)
            throws Exception {
        scope.restart();
        Object result;
        try {
            result = deliveries.run(request, method);
        } catch (OngoingException commits) {
            scope.runFinalChecks();
            scope.sagas().submitAtReturn();
            throw commits;
        } catch (RejectedException rejection) {
            scope.queries().requireResponses();
            scope.attempts().requireAllReached();
            throw rejection;
        }
        scope.attempts().requireAllReached();
        scope.runFinalChecks();
        if (request.operation() == Operation.CANCEL || request.operation() == Operation.COMPENSATE) {
            scope.queries().requireDecided(scope.sagas());
        }
        if (request.operation() == Operation.TRY && contract.returnsHold()) {
            var unused = contract.result(result);
        }
        if (request.operation() == Operation.ACTION && contract.returnsResult()) {
            WorkflowResults.report(link, request, contract, result);
        }
        scope.sagas().submitAtReturn();
        return result;
    }

    @Nullable
    Object invoke(BranchRequest request, ParticipantAdvice.Gate gate) throws Exception {
        return invoke(request, null, gate);
    }

    /** Invokes a batched operation once for several calls. */
    @Nullable
    Object invoke(List<BranchRequest> calls, ParticipantAdvice.Gate gate) throws Exception {
        Operation operation = calls.get(0).operation();
        return advice.invoke(participant, contract.method(operation),
                contract.arguments(operation, calls.stream().map(BranchRequest::payload).toList()), gate);
    }

    @SuppressWarnings("NullAway") // it does not infer the type of the lambda
    private @Nullable Object invoke(BranchRequest request, @Nullable List<?> shared, ParticipantAdvice.Gate gate)
            throws Exception {
        Method method = contract.operations().get(request.operation());
        if (method == null) {
            // The database confirms and cancels an XA branch.
            return gate.pass(() -> contract.method(request.operation()));
        }
        @Nullable
        Object[] copies = contract.arguments(request.operation(), request.payload(),
                method.equals(contract.forward()) && !isWorkflow() ? Arguments.Reader.FIRST : Arguments.Reader.LATER);
        @Nullable
        Object[] arguments = shared == null ? copies : shared.toArray();
        AtomicBoolean hasPassed = new AtomicBoolean();
        return advice.invoke(participant, method, arguments, remainder -> {
            // A rollback does not restore the argument that a retry by advice passes again.
            if (hasPassed.getAndSet(true) && !Arguments.areUnmodified(arguments,
                    contract.arguments(request.operation(), request.payload(), Arguments.Reader.LATER))) {
                throw new IllegalStateException(method.getName() + " of branch " + branch() + " modified its"
                        + " payload and then failed, so advice cannot retry it with the same object. Modify a"
                        + " copy instead");
            }
            return gate.pass(remainder);
        });
    }

    /** Runs the method again if it has failed with the cancel of a transaction that it can begin anew, or has retried itself. */
    private static <T extends @Nullable Object> T withNewAttempt(BranchScope scope, Callable<T> method)
            throws Exception {
        while (true) {
            try {
                return method.call();
            } catch (RejectedException | OngoingException e) {
                throw e;
            } catch (Exception e) {
                if (!scope.attempts().supersede(e)) {
                    throw e;
                }
            }
        }
    }

    /** A repeated action finds the Saga that it has started. If that one is cancelled, it stays so: the action rejects. */
    private static @Nullable Object definite(BranchScope scope, Callable<@Nullable Object> method) throws Exception {
        try {
            return method.call();
        } catch (CancelledException e) {
            if (scope.operation() != Operation.ACTION || !scope.hasBegun(e.gid())
                    || scope.attempts().includes(e.gid())) {
                throw e;
            }
            RejectedException no = new RejectedException(String.valueOf(e.getMessage()));
            no.initCause(e);
            throw no;
        }
    }

    /** What takes back a Try or an Action that finds itself cancelled. For a Compensate the action, whose steps name what takes them back. */
    private @Nullable Callable<?> undoing(BranchRequest request) {
        return switch (request.operation()) {
            case TRY -> undoing(request, Operation.CANCEL);
            case ACTION -> undoing(request, Operation.COMPENSATE);
            case COMPENSATE -> undoing(request, Operation.ACTION);
            case CONFIRM, CANCEL -> null;
        };
    }

    /** Each attempt is a call of its own: with its own time, and as the operation that it is. */
    private Callable<?> undoing(BranchRequest request, Operation opposite) {
        BranchRequest undo = new BranchRequest(request.gid(), request.branchId(), opposite, request.address(),
                request.payload(), request.timeout());
        return () -> Scope.call(new BranchScope(undo, this),
                () -> invoke(undo, Callable::call));
    }
}

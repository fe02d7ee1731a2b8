package io.holdfast.client.internal.caller;

import io.holdfast.api.CancelledException;
import io.holdfast.api.Mode;
import io.holdfast.api.NoTransactionException;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.Outcome;
import io.holdfast.client.Tcc;
import io.holdfast.client.internal.contract.ReturnedValues;
import io.holdfast.client.internal.framework.LocalTransaction;
import io.holdfast.client.internal.outcome.Outcomes;
import io.holdfast.client.internal.outcome.Reasons;
import io.holdfast.client.internal.outcome.WorkflowRules;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.DerivedGid;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.client.internal.plan.CallPlan;
import io.holdfast.client.internal.plan.Capture;
import io.holdfast.client.internal.plan.Selection;
import io.holdfast.client.internal.thread.ListenerPhase;
import io.holdfast.client.internal.thread.Restriction;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.client.internal.trace.Tracing;
import io.holdfast.client.internal.transaction.BodyScope;
import io.holdfast.client.internal.transaction.ClientContext;
import io.holdfast.client.internal.transaction.CommitDecision;
import io.holdfast.client.internal.transaction.DecidingTransaction;
import io.holdfast.client.internal.transaction.HeldRequest;
import io.holdfast.client.internal.transaction.HoldInTransaction;
import io.holdfast.client.internal.transaction.LocalWork;
import io.holdfast.client.internal.transaction.OpenTransaction;
import io.holdfast.client.internal.transaction.OwnedTransaction;
import io.holdfast.client.internal.transaction.ResumedTransaction;
import io.holdfast.client.internal.transaction.Stage;
import io.holdfast.client.internal.transaction.TryCall.Planned;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a TCC, or a part of the one that it meets on its thread. */
public final class TccPlan extends CallPlan<Tcc> implements Tcc {

    private final @Nullable String held;
    /** The body, or the arguments of its method; null without a body. */
    private @Nullable Object input;
    /** Taken before the body runs, and only if the gid is derived. */
    private @Nullable String fingerprint;

    /** @param held the gid of a transaction to go on with; null for a new one */
    public TccPlan(ClientContext client, @Nullable String held) {
        super(client);
        this.held = held;
    }

    @Override
    public Tcc self() {
        return this;
    }

    /** The first call counts. */
    void identifyBy(Object value) {
        input = input == null ? value : input;
    }

    /** Reading the stack is expensive, and only a transaction that may be found again needs it. */
    private void identifyByCode(Object body) {
        if (input == null) {
            input = held != null || Scope.current() instanceof BranchScope
                    ? List.of(body, CallSite.of(TccPlan.class))
                    : body;
        }
    }

    @Override
    protected String fingerprint() {
        String content = input == null ? super.fingerprint() : Fingerprint.of(input);
        fingerprint = Scope.current() instanceof BranchScope branch ? withTenants(branch, content) : content;
        return fingerprint;
    }

    @Override
    public void check(Capture.Call call) {
        String method = call.method().getName();
        if (call.contract().isSaga()) {
            throw new IllegalArgumentException(method + " is a Saga action. Use holdfast.saga()");
        }
        if (!call.method().equals(call.contract().method(Operation.TRY))) {
            throw new IllegalArgumentException("[holdfast K01] " + method
                    + " is called by the coordinator, after the decision. Remove the call");
        }
    }

    @Override
    public Outcome<Void> run() {
        return execute(Outcomes::nothing, false);
    }

    @Override
    public Outcome<Void> run(Runnable body) {
        identifyByCode(body);
        return execute(() -> {
            body.run();
            return Outcomes.nothing();
        }, false);
    }

    @Override
    public <T extends @Nullable Object> Outcome<T> call(Callable<T> body) {
        identifyByCode(body);
        return execute(body, true);
    }

    private <T extends @Nullable Object> Outcome<T> execute(Callable<T> body, boolean hasValue) {
        begin();
        Scope scope = Scope.current();
        if (scope instanceof BodyScope met) {
            return join(met, body);
        }
        LocalTransaction local = ownLocalTransaction(scope);
        if (local != null) {
            WorkflowRules.refuse("a TCC");
            return decideByCommit(local, body);
        }
        requireNothingOpen();
        DecidingTransaction transaction = open(scope,
                () -> HeldRequest.deciding(Fingerprint.of(Arrays.asList(input, payloads()))));
        Outcome<T> outcome = awaited(transaction.gid(), Mode.TCC, () -> execute(transaction, body, hasValue));
        transaction.afterOutcome(outcome);
        return outcome;
    }

    /** The transaction of a branch is not its own, but one that a listener opens after it is. */
    private @Nullable LocalTransaction ownLocalTransaction(@Nullable Scope scope) {
        return scope == null || client.surroundings().listenerPhase() != ListenerPhase.NONE
                ? client.surroundings().localTransaction()
                : null;
    }

    private boolean hasLocalBranch() {
        return stages.stream().flatMap(List::stream)
                .anyMatch(call -> client.participants().offer(call.contract()) != null);
    }

    /** Even on the thread of a task, the author of a body expects its writes to share the outcome. */
    private <T extends @Nullable Object> T asJoinedBody(OpenTransaction met, Callable<T> body) throws Exception {
        LocalTransaction local = client.surroundings().localTransaction();
        if (Restriction.current() != null || met.isDecidedHere() || local != null && local.isIndependent()) {
            return inOrder(met, body);
        }
        try (Restriction.Entry entry = met.readOnly().enter()) {
            T value = inOrder(met, body);
            if (local != null) {
                // Its commit would write the changed entities after the restriction has ended.
                local.runQueuedStatements();
            }
            return value;
        }
    }

    private <T extends @Nullable Object> Outcome<T> decideByCommit(LocalTransaction local, Callable<T> body) {
        if (gid != null && held == null) {
            throw new IllegalStateException(
                    "gid(...) is not allowed while a database transaction is open: a repeated call would skip"
                            + " the branches, but not the writes around them. Remove it, and store the id in a unique column instead");
        }
        DecidingTransaction transaction = open(null, HeldRequest::committing);
        return new CommitDecision(client, transaction, local, wait == null ? client.settings().waiting() : wait)
                .run(() -> prepare(transaction, held != null), () -> asBody(transaction, body));
    }

    @SuppressWarnings("NullAway") // the value is read only if the body has returned one
    private <T extends @Nullable Object> Outcome<T> execute(DecidingTransaction transaction, Callable<T> body,
            boolean hasValue) {
        transaction.traceFrom(TraceScope.current());
        T value = null;
        Throwable thrown = null;
        boolean isFirst = true;
        try {
            isFirst = prepare(transaction, transaction.isNamed() && held == null);
            if (isFirst) {
                value = asBody(transaction, body);
            }
        } catch (Throwable e) {
            thrown = e;
        }
        if (!isFirst) {
            transaction.requireNoMissedBranch(null);
            requireSameInput(transaction.gid());
            Outcome<T> earlier = existing(transaction.gid(), hasValue);
            if (earlier instanceof Outcome.Cancelled<T> cancelled && !(cancelled.cause() instanceof RejectedException)
                    && Scope.current() instanceof BranchScope branch) {
                branch.attempts().foundFailure();
            }
            return earlier;
        }
        if (thrown instanceof NoTransactionException none && none.gid().equals(transaction.gid())) {
            // It may have been confirmed long ago, so it is not called cancelled.
            transaction.discard();
            throw none;
        }
        Outcome<T> outcome = transaction.end(value, thrown, wait == null ? client.settings().waiting() : wait);
        transaction.requireNoMissedBranch(thrown);
        return transaction.isDecidedElsewhere() ? existing(transaction.gid(), hasValue) : outcome;
    }

    private void requireSameInput(String id) {
        if (fingerprint != null && hadOtherInput(id, fingerprint)) {
            throw new IllegalStateException(
                    "an earlier attempt of this operation started transaction " + id + " at this position with"
                            + " different arguments. " + DerivedGid.ADVICE);
        }
    }

    private <T extends @Nullable Object> T asBody(OpenTransaction transaction, Callable<T> body) throws Exception {
        return Scope.call(new BodyScope(transaction), () -> transaction.onOwnThread(() -> {
            try (Restriction.Entry entry = transaction.isInOwnLocalTransaction()
                    ? Restriction.lift()
                    : transaction.readOnly().enter()) {
                T value = inOrder(transaction, body);
                transaction.callbacks().beforeDecision();
                return value;
            }
        }));
    }

    private void requireNothingOpen() {
        WorkflowRules.refuse("a TCC");
        client.surroundings().requireNoUncommittedWork("a global transaction begins");
    }

    /** @param request is needed if the plan resumes a transaction */
    private DecidingTransaction open(@Nullable Scope scope, Supplier<HeldRequest> request) {
        if (held != null && gid != null && !gid.equals(held)) {
            throw new IllegalStateException("this plan resumes transaction " + held + ", so gid(...) is not allowed");
        }

        markIfAfterCommit();
        OpenTransaction.Terms terms = new OpenTransaction.Terms(gid != null || scope instanceof BranchScope,
                deadline == null ? client.settings().deadline() : deadline, labels, answerLimit());
        return held != null
                ? new ResumedTransaction(client, held, terms, request.get())
                : new OwnedTransaction(client, awaitedGidFor(scope), terms);
    }

    private List<String> payloads() {
        return stages.stream().flatMap(List::stream)
                .map(call -> call.contract().name()
                        + new String(Payloads.canonical(call.payload().json()), StandardCharsets.UTF_8))
                .toList();
    }

    private List<List<Planned>> planned = List.of();
    private @Nullable Planned listener;

    /** Gives the branches of the plan their ids, and returns all of them. */
    private List<Planned> plan(OpenTransaction transaction) {
        planned = stages.stream().map(stage -> stage.stream()
                .map(call -> Selection.planning(client, call, stages,
                        () -> transaction.plan(call.contract(), call.input())))
                .toList()).toList();
        List<Planned> all = new ArrayList<>();
        planned.forEach(all::addAll);
        if (listening != null) {
            listener = transaction.plan(listening.listener(), listening.key());
            all.add(listener);
        }
        return all;
    }

    /**
     * Registers the branches of the plan at once.
     *
     * @param beginsNow whether the transaction has to begin even without branches. One that another attempt may have begun has to: its body
     *                      must not run again
     * @return false if this attempt was made before
     */
    private boolean prepare(OpenTransaction transaction, boolean beginsNow) {
        List<Planned> all = plan(transaction);
        return all.isEmpty() && !beginsNow || transaction.register(all);
    }

    private <T extends @Nullable Object> T inOrder(OpenTransaction transaction, Callable<T> body) throws Exception {
        if (listener != null) {
            transaction.withoutTry(listener);
        }
        for (List<Planned> stage : planned) {
            new Stage(client, transaction).tryAll(stage);
        }
        T value = transaction.asTenant(() -> client.tenants().watching(body));
        ReturnedValues.requireSuccess(value);
        return value;
    }

    /** What became of the first attempt. Values are not kept. */
    @SuppressWarnings("unchecked")
    private <T extends @Nullable Object> Outcome<T> existing(String id, boolean hasValue) {
        Outcome<Void> outcome = client.outcomes().await(id, wait == null ? client.settings().deadline() : wait);
        return hasValue && outcome instanceof Outcome.Confirmed
                ? new Outcomes.Pending<>(id, "an earlier attempt was confirmed, but its return value is not"
                        + " stored")
                : (Outcome<T>) outcome;
    }

    /** Only the outermost caller decides. */
    private <T extends @Nullable Object> Outcome<T> join(BodyScope scope, Callable<T> body) {
        OpenTransaction met = scope.transaction();
        if (gid != null || held != null) {
            throw new IllegalStateException(
                    "these calls join transaction " + met.gid() + (held == null
                            ? ", so gid(...) is not allowed"
                            : ", so they cannot resume another one. Remove @GlobalTransaction from the method that calls resume"));
        }
        try {
            scope.beforePart();
            return new Outcomes.Joined<>(met.gid(), met.within(() -> {
                List<Planned> all = plan(met);
                if (!all.isEmpty()) {
                    LocalWork.beforeBranch(met);
                    met.registerInBody(all);
                }
                return asJoinedBody(met, body);
            }));
        } catch (Throwable e) {
            return new Outcomes.Cancelled<>(met.gid(), Reasons.of(e), e);
        }
    }

    @Override
    public String hold() {
        begin();
        Scope scope = Scope.current();
        if (scope instanceof BodyScope) {
            throw new IllegalStateException("hold() starts a new transaction and cannot be called inside another"
                    + " one");
        }
        LocalTransaction local = ownLocalTransaction(scope);
        if (local == null) {
            requireNothingOpen();
        }
        if (held != null && deadline != null) {
            throw new IllegalStateException("the deadline of transaction " + held
                    + " cannot be changed. Set deadline(...) before the first hold()");
        }
        DecidingTransaction transaction = open(scope, HeldRequest::adding);
        TraceScope trace = client.tracing().transaction(Tracing.Type.TCC, transaction.gid());
        try {
            transaction.traceFrom(trace.location());
            return reserve(transaction, local);
        } catch (Throwable e) {
            if (!(e instanceof CancelledException)) {
                trace.threw(e);
            }
            throw e;
        } finally {
            trace.close();
        }
    }

    private String reserve(DecidingTransaction transaction, @Nullable LocalTransaction local) {
        HoldInTransaction hold = local == null ? null : new HoldInTransaction(transaction, local, hasLocalBranch());
        if (hold != null) {
            transaction.encloseIn(hold);
        }
        try {
            if (prepare(transaction, true)) {
                asBody(transaction, Outcomes::nothing);
                if (hold == null) {
                    transaction.leaveUndecided();
                } else {
                    hold.followCommit();
                }
                return transaction.gid();
            }
        } catch (Throwable e) {
            Outcome<Void> outcome = transaction.end(Outcomes.nothing(), e, Duration.ZERO);
            transaction.requireNoMissedBranch(e);
            if (transaction.isDecidedElsewhere()) {
                throw new UnknownOutcomeException(transaction.gid(),
                        "this request failed, but another request confirmed the transaction: " + Reasons.of(e), e);
            }
            outcome.get();
            throw new IllegalStateException("expected the cancelled transaction to throw an exception", e);
        }
        requireHeldBefore(transaction);
        return transaction.gid();
    }

    /** Throws unless an earlier attempt has made all reservations. */
    private void requireHeldBefore(DecidingTransaction transaction) {
        transaction.requireNoMissedBranch(null);
        Outcome<Void> first = client.outcomes().await(transaction.gid(), Duration.ZERO);
        if (!(first instanceof Outcome.Pending)) {
            first.get();
        } else if (!transaction.isHeld()) {
            throw new UnknownOutcomeException(transaction.gid(),
                    "an earlier attempt has not completed its reservations. The transaction is cancelled unless"
                            + " they complete before the deadline",
                    null);
        }
    }
}

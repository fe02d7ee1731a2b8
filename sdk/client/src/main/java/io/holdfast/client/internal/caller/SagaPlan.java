package io.holdfast.client.internal.caller;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.RejectedException;
import io.holdfast.api.UnavailableException;
import io.holdfast.api.UnknownOutcomeException;
import io.holdfast.client.Outcome;
import io.holdfast.client.Saga;
import io.holdfast.client.internal.framework.LocalTransaction;
import io.holdfast.client.internal.framework.Surroundings;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.message.CommitCheck;
import io.holdfast.client.internal.message.MessageContext;
import io.holdfast.client.internal.message.SagaWithMarker;
import io.holdfast.client.internal.outcome.Lookups;
import io.holdfast.client.internal.outcome.Outcomes;
import io.holdfast.client.internal.outcome.Reasons;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.DerivedGid;
import io.holdfast.client.internal.plan.CallPlan;
import io.holdfast.client.internal.plan.Capture;
import io.holdfast.client.internal.plan.Steps;
import io.holdfast.client.internal.query.UnansweredSagas;
import io.holdfast.client.internal.thread.Restriction;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.TraceLocation;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.client.internal.trace.Tracing;
import io.holdfast.client.internal.transaction.ClientContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Runs a Saga. */
public final class SagaPlan extends CallPlan<Saga> implements Saga {

    private final MessageContext messages;

    public SagaPlan(ClientContext client, MessageContext messages) {
        super(client);
        this.messages = messages;
    }

    @Override
    public Saga self() {
        return this;
    }

    @Override
    public void check(Capture.Call call) {
        Steps.check(call, "a Saga");
    }

    @Override
    public Outcome<Void> run() {
        String id = awaitedGidFor(Scope.current());
        return awaited(id, Mode.SAGA, () -> runAs(id));
    }

    @Override
    public <T> Outcome<T> call(Class<T> result) {
        return client.outcomes().withResult(run(), result);
    }

    private Outcome<Void> runAs(String id) {
        beginSaga(Scope.current());
        client.surroundings().requireNoUncommittedWork("a Saga runs");
        Duration bound = deadline == null ? client.settings().deadline() : deadline;
        try {
            submit(id, bound, true);
        } catch (UnavailableException e) {
            return new Outcomes.Cancelled<>("", Reasons.of(e), e);
        } catch (UnknownOutcomeException e) {
            return new Outcomes.Pending<>(e.gid(), Reasons.of(e));
        }
        return client.outcomes().await(id, wait == null ? bound : wait);
    }

    @Override
    public String start() {
        Scope scope = Scope.current();
        Surroundings surroundings = client.surroundings();
        beginSaga(scope);
        String id = gidFor(scope);
        // A refund has to succeed, however late.
        Duration bound = deadline == null || DerivedGid.isFromCompensation(id) ? Duration.ZERO : deadline;
        if (scope instanceof BranchScope branch) {
            String marked = startWithPlainOperation(branch, id, bound);
            if (marked != null || deferWithoutMarker(branch, id, () -> startAs(id, bound))) {
                return Objects.requireNonNullElse(marked, id);
            }
        }
        if (!surroundings.isInWritingTransaction()) {
            surroundings.requireNoUncommittedWork("a Saga starts");
            return startAs(id, bound);
        }
        markAsSaga();
        return new SagaWithMarker(messages.requireCommitCheck(), this, id, bound, alone -> startAs(alone, bound))
                .start();
    }

    /** A Try or action may be cancelled after a rollback, so no retry would find its Saga. Returns the gid; null if this does not apply. */
    private @Nullable String startWithPlainOperation(BranchScope branch, String id, Duration bound) {
        CommitCheck check = messages.commitCheck();
        return check == null || branch.isCalledUntilDone() || !branch.commitsAtReturn()
                || !client.surroundings().equals(Surroundings.NONE)
                        ? null
                        : new SagaWithMarker(check, this, id, bound, alone -> startAs(alone, bound))
                                .startWithOperation(branch);
    }

    /**
     * Where the transaction of an operation cannot hold a marker, its Saga is submitted last before the commit. If that commit fails, the
     * retry finds the Saga by its gid. Returns whether this applies.
     */
    private boolean deferWithoutMarker(BranchScope branch, String id, Runnable start) {
        Surroundings surroundings = client.surroundings();
        LocalTransaction transaction = surroundings.localTransaction();
        if (transaction == null) {
            boolean defers = branch.commitsAtReturn() && (surroundings.equals(Surroundings.NONE)
                    || surroundings.isInWritingTransaction() && branch.isCalledUntilDone());
            if (defers) {
                branch.sagas().deferToReturn(id, start);
            }
            return defers;
        }
        CommitCheck check = messages.commitCheck();
        if (!branch.isCalledUntilDone() || check != null && check.coversTransaction()) {
            return false;
        }
        branch.sagas().deferToCommit(id, start);
        transaction.enlist(new LocalTransaction.Member() {
            @Override
            public void prepare() {
                branch.sagas().submitNow(id);
            }

            @Override
            public void ended(LocalTransaction.Ending ending) {
                if (!branch.sagas().submitted().contains(id)) {
                    branch.sagas().rolledBack(id);
                    releasePosition();
                }
            }
        });
        return true;
    }

    private void beginSaga(@Nullable Scope scope) {
        begin();
        Restriction.requireNone("a Saga starts");
        markIfAfterCommit();
        if (scope instanceof BranchScope branch) {
            branch.requireSomethingToUndo();
        }
    }

    private String startAs(String id, Duration bound) {
        TraceScope trace = client.tracing().transaction(Tracing.Type.SAGA, id);
        try {
            return client.watchers().during(id, Mode.SAGA, () -> new Outcomes.Pending<>(
                    submit(id, bound, false), "the Saga has just started")).gid();
        } catch (Throwable e) {
            trace.threw(e);
            throw e;
        } finally {
            trace.close();
        }
    }

    /** Returns the gid once it is durable. */
    private String submit(String id, Duration bound, boolean isWaitedFor) {
        try {
            return submitOnce(id, bound, isWaitedFor);
        } catch (UnavailableException e) {
            // A flow rule never rejects a gid that the coordinator knows.
            boolean isFirstAttempt = gid == null
                    || e.rule() != null && !client.outcomes().unansweredSagas().mayArrive(id);
            if (isFirstAttempt && !(Scope.current() instanceof BranchScope)) {
                throw e;
            }
            throw new UnknownOutcomeException(id, e.getMessage() + ", and an earlier attempt may have been made",
                    e);
        }
    }

    private String submitOnce(String id, Duration bound, boolean isWaitedFor) {
        Scope scope = Scope.current();
        if (scope instanceof BranchScope branch) {
            branch.sagas().submitted(id);
        }
        try {
            client.surroundings().beforeWaiting();
            List<NewBranch> steps = steps(id);
            try {
                return begin(id, bound, steps);
            } catch (RefusedException e) {
                if (e.code() == ErrorCode.BRANCH_CONFLICT && Lookups.isMessage(client.link(), id)) {
                    return findWithCommitCheck(id, bound);
                }
                if (gid != null || e.code() != ErrorCode.BRANCH_CONFLICT) {
                    throw e;
                }
                // An earlier attempt of this operation has started it, from a thread that had selected another database.
                return begin(id, bound, steps.stream().map(Steps::fromAnyOrigin).toList());
            }
        } catch (RefusedException e) {
            if (isWaitedFor && UnansweredSagas.isRuledOut(e)) {
                return id;
            }
            throw gid == null && (e.code() == ErrorCode.BRANCH_CONFLICT || e.code() == ErrorCode.MODE_CONFLICT)
                    ? new IllegalStateException(e.getMessage() + ". " + DerivedGid.ADVICE, e)
                    : e.asFailure();
        } catch (NoAnswerException e) {
            if (e.mayHaveBeenDone()) {
                // The retry of an operation submits its Saga again.
                if (!(scope instanceof BranchScope)) {
                    client.outcomes().unansweredSagas().add(id, gid != null);
                }
                throw new UnknownOutcomeException(id, "the coordinator did not acknowledge the start of the Saga", e);
            }
            throw e.asUnavailable();
        }
    }

    /** A database transaction has started a Saga with this gid. The coordinator only compares the actions. */
    private String findWithCommitCheck(String id, Duration bound) {
        if (Lookups.outcome(client.link(), id) instanceof Outcomes.Cancelled<Void> cancelled
                && cancelled.cause() instanceof RejectedException no && no.code().equals(CommitCheck.ROLLED_BACK)) {
            throw new IllegalStateException("gid " + id + " belongs to a database transaction that was rolled back."
                    + " Start the Saga with another gid");
        }
        List<NewBranch> branches = new ArrayList<>();
        branches.add(CommitCheck.stepOnAnyDatabase(digest()));
        branches.addAll(sagaBranches(id, List.of(CommitCheck.STEP)));
        return begin(id, bound, branches);
    }

    /** Their addresses may need a database that is down, which says nothing about an earlier attempt. */
    private List<NewBranch> steps(String id) {
        try {
            return sagaBranches(id, List.of());
        } catch (IllegalStateException e) {
            if (gid != null && Lookups.mayExist(client.link(), id)) {
                throw new UnknownOutcomeException(id,
                        "this attempt failed, but an earlier attempt may have been made: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    private String begin(String id, Duration bound, List<NewBranch> steps) {
        TraceLocation trace = TraceScope.current();
        return client.link().begin(new NewTransaction(id, true, bound, labels, steps, answerLimit())
                .withCallTimeout(Steps.callTimeout(client, stages))
                .traced(trace.context(), trace.parentGid())).gid();
    }
}

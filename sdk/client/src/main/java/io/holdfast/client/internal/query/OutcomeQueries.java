package io.holdfast.client.internal.query;

import io.holdfast.api.ErrorCode;
import io.holdfast.client.Outcome;
import io.holdfast.client.internal.framework.Surroundings;
import io.holdfast.client.internal.link.Choice;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.link.TransactionStatus;
import io.holdfast.client.internal.outcome.Outcomes;
import io.holdfast.client.internal.outcome.WorkflowRules;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.Participants;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.client.internal.settings.ClientSettings;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.Tracing;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Predicate;

/** Asks the coordinator for the outcomes of transactions, and tells the operation of this thread what it has learned. Thread-safe. */
public final class OutcomeQueries {

    private final Link link;
    private final Cancellations cancellations;
    private final Tracing tracing;
    private final Surroundings surroundings;
    private final ClientSettings settings;
    private final Participants participants;
    private final UnansweredSagas unansweredSagas = new UnansweredSagas();
    /** Whether a database transaction of this process will submit a gid when it commits. */
    private final Predicate<String> awaitsCommit;

    public OutcomeQueries(Link link, Tracing tracing, Surroundings surroundings, ClientSettings settings,
            Participants participants,
            Predicate<String> awaitsCommit) {
        this.awaitsCommit = awaitsCommit;
        this.settings = settings;
        this.participants = participants;
        this.link = link;
        this.cancellations = new Cancellations(link);
        this.tracing = tracing;
        this.surroundings = surroundings;
    }

    /** Takes a complete gid, whatever tenant is current. */
    public Outcome<Void> statusOf(String gid) {
        submitIfDeferred(gid);
        Outcome<Void> outcome = learned(query(gid));
        if (outcome instanceof Outcome.Pending) {
            WorkflowRules.waitBetweenSteps();
        }
        return outcome;
    }

    /** Adds the result of its workflow to the outcome of a Saga. */
    @SuppressWarnings({"unchecked", "NullAway"}) // only a confirmed outcome has a value, and a workflow may return null
    public <T> Outcome<T> withResult(Outcome<Void> outcome, Class<T> type) {
        if (!(outcome instanceof Outcome.Confirmed<Void> confirmed)) {
            return (Outcome<T>) outcome;
        }
        String json;
        try {
            json = link.result(outcome.gid());
        } catch (RefusedException | NoAnswerException e) {
            return new Outcomes.Pending<>(outcome.gid(), "the Saga is confirmed, but its result was not read: "
                    + e.getMessage());
        }
        return new Outcomes.Confirmed<>(outcome.gid(),
                (T) Payloads.read(json.getBytes(StandardCharsets.UTF_8), Payloads.type(type)), confirmed.done());
    }

    private Outcome<Void> query(String gid) {
        boolean isAnswered = true;
        try {
            return Outcomes.of(link.find(gid));
        } catch (RefusedException e) {
            return untold(gid, e, false);
        } catch (NoAnswerException e) {
            isAnswered = false;
            return unanswered(gid);
        } finally {
            if (Scope.current() instanceof BranchScope branch) {
                branch.queries().queried(gid, isAnswered);
            }
        }
    }

    public Outcome<Void> cancel(String gid) {
        return learned(requestCancel(gid));
    }

    public Cancellations cancellations() {
        return cancellations;
    }

    private Outcome<Void> requestCancel(String gid) {
        submitIfDeferred(gid);
        try {
            return Outcomes.of(cancellations.send(gid,
                    Choice.cancel("cancelled by its caller", Link.ANSWER_LIMIT).traced(tracing.locate(gid).context())));
        } catch (RefusedException e) {
            TransactionStatus now = e.transaction();
            return now == null ? untold(gid, e, true) : Outcomes.of(now);
        } catch (NoAnswerException e) {
            return unanswered(gid);
        }
    }

    private static Outcome<Void> unanswered(String gid) {
        return new Outcomes.Pending<>(gid,
                Thread.currentThread().isInterrupted()
                        ? "the thread was interrupted"
                        : "the coordinator did not respond");
    }

    private Outcome<Void> learned(Outcome<Void> outcome) {
        if (Scope.current() instanceof BranchScope branch) {
            branch.queries().learned(outcome);
        }
        if (!(outcome instanceof Outcome.Pending)) {
            awaitUndo(outcome);
            afterBranches(outcome);
        }
        return outcome;
    }

    /** A refusal says nothing about the transaction, unless there is none. */
    private Outcome<Void> untold(String gid, RefusedException refused, boolean cancels) {
        if (refused.code() == ErrorCode.NOT_FOUND) {
            if (awaitsCommit.test(gid)) {
                String reason = gid + " begins only when its database transaction commits";
                if (cancels) {
                    throw new IllegalStateException(reason + ". Roll that back, or cancel it after the commit");
                }
                return new Outcomes.Pending<>(gid, reason);
            }
            if (!link.identity().canSee(gid)) {
                return new Outcomes.Pending<>(gid, "the transaction may exist outside the tenant of holdfast.token");
            }
            Outcome<Void> outcome = unansweredSagas.resolve(link, gid, cancels);
            if (outcome == null) {
                throw refused.asNotFound(gid);
            }
            return outcome;
        }
        return new Outcomes.Pending<>(gid, "the coordinator rejected the request: " + refused.getMessage());
    }

    public UnansweredSagas unansweredSagas() {
        return unansweredSagas;
    }

    /** Waits for the decision of a transaction. */
    public Outcome<Void> await(String gid, Duration wait) {
        try {
            surroundings.beforeWaiting();
            return Outcomes.of(link.await(gid, Link.Until.DECIDED, wait));
        } catch (RefusedException e) {
            return untold(gid, e, false);
        } catch (NoAnswerException e) {
            return unanswered(gid);
        }
    }

    /** A failure handler that saved a whole row now would overwrite what a Cancel or Compensate changes. */
    public void awaitUndo(Outcome<?> outcome) {
        if (participants.isEmpty() || !surroundings.writesWholeRows() || outcome.gid().isEmpty()
                || !(outcome instanceof Outcome.Cancelled<?> cancelled) || cancelled.done()) {
            return;
        }
        surroundings.beforeWaiting();
        try {
            if (!surroundings.holdsConnection()) {
                link.await(outcome.gid(), Link.Until.FINISHED, settings.waiting());
            }
        } catch (RefusedException | NoAnswerException e) {
            // The outcome is known. A transaction without branches has not even begun.
        }
    }

    /** Only a participant of this application can write the rows that its caller has read. */
    public void afterBranches(Outcome<?> outcome) {
        if (participants.isEmpty()) {
            return;
        }
        surroundings.afterBranches();
        if (!(outcome instanceof Outcome.Confirmed<?> confirmed && confirmed.done()
                || outcome instanceof Outcome.Cancelled<?> cancelled && cancelled.done())) {
            surroundings.beforeLateBranches();
        }
    }

    /** An operation that needs the outcome of its own Saga could not commit before that has begun. */
    private static void submitIfDeferred(String gid) {
        if (Scope.current() instanceof BranchScope branch) {
            branch.sagas().submitNow(gid);
        }
    }
}

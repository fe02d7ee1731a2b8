package io.holdfast.client.internal.message;

import io.holdfast.client.Outcome;
import io.holdfast.client.internal.framework.Commits;
import io.holdfast.client.internal.framework.LocalTransaction;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.outcome.Lookups;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.DerivedGid;
import io.holdfast.client.internal.plan.CallList;
import io.holdfast.client.internal.plan.Steps;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.transaction.ClientContext;
import io.holdfast.fence.internal.jdbc.Sql;
import io.holdfast.fence.internal.sdk.MessageMarkers;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ties calls to a database transaction by a marker. They become a Saga whose first step checks whether the marker has committed. A unique gid
 * takes effect once for each commit, and a reused one once, although the code runs again. For one thread.
 */
abstract class MarkerWriter implements Commits.Sender {

    private static final int MAX_ATTEMPTS = 1_000;

    final ClientContext client;
    final CommitCheck check;
    final CallList<?> calls;
    private final Duration deadline;

    MarkerWriter(CommitCheck check, CallList<?> calls, Duration deadline) {
        this.client = calls.client;
        this.check = check;
        this.calls = calls;
        this.deadline = deadline;
    }

    /** Chooses the gid, and writes its marker unless that exists. */
    abstract OutgoingMessage mark(Connection transaction) throws SQLException;

    /** What to do about a reused gid whose marker has other content. */
    abstract String conflict();

    @Override
    public String sendOn(Connection transaction) throws SQLException {
        OutgoingMessage message = write(transaction, true);
        // The check waits for the lock of the marker.
        message.close();
        return message.gid();
    }

    @Override
    public String sendWith(LocalTransaction transaction) throws SQLException {
        return enlist(transaction).gid();
    }

    final OutgoingMessage enlist(LocalTransaction transaction) throws SQLException {
        OutgoingMessage message = write(transaction.connection(), false);
        transaction.enlist(message.memberOf(transaction.connection()));
        return message;
    }

    final boolean hasUniqueGid() {
        return calls.gid == null && !(Scope.current() instanceof BranchScope);
    }

    private OutgoingMessage write(Connection transaction, boolean submitsNow) throws SQLException {
        // In plain Java, the sender rolls back after an exception.
        if (hasUniqueGid() && (!submitsNow || check.framework().equals(Commits.NONE)
                || check.framework().rollsBackAfterRefusal())) {
            return markAndSubmit(transaction, submitsNow);
        }
        // A caller that catches a refusal and commits must not leave a marker: for another message with this gid, or for a
        // submission that arrives after its timeout.
        Savepoint before = transaction.setSavepoint("holdfast_message");
        OutgoingMessage message;
        try {
            message = markAndSubmit(transaction, submitsNow);
        } catch (SQLException | RuntimeException e) {
            Sql.undo(e, () -> transaction.rollback(before));
            throw e;
        }
        try {
            transaction.releaseSavepoint(before);
        } catch (SQLException | RuntimeException e) {
            // Otherwise the commit check would wait for ever.
            message.close();
            throw e;
        }
        return message;
    }

    private OutgoingMessage markAndSubmit(Connection transaction, boolean submitsNow) throws SQLException {
        OutgoingMessage message = mark(transaction);
        if (submitsNow) {
            MessageMarkers.requireAtomic(message.gid(), transaction);
            message.submit();
        }
        return message;
    }

    final OutgoingMessage withUniqueGid(String gid, Connection transaction) throws SQLException {
        NewTransaction saga = saga(gid, "", transaction);
        check.markers().write(gid, transaction);
        return OutgoingMessage.written(client, check, gid, saga);
    }

    /** A branch is retried until it succeeds, so there an attempt that was rolled back must not block the next one. */
    final OutgoingMessage withReusedGid(String first, Connection transaction) throws SQLException {
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            OutgoingMessage message = claim(DerivedGid.ofAttempt(first, attempt), transaction);
            if (message != null) {
                return message;
            }
            if (!(Scope.current() instanceof BranchScope)) {
                throw OutgoingMessage.cancelledBefore(first);
            }
        }
        throw new IllegalStateException("the database transaction of " + first + " was rolled back " + MAX_ATTEMPTS
                + " times. Fix the cause, and use another gid");
    }

    /** Returns null if the gid belongs to a transaction that was rolled back, or to a withdrawn message. */
    @Nullable
    OutgoingMessage claim(String gid, Connection transaction) throws SQLException {
        String digest = calls.digest();
        NewTransaction saga = saga(gid, digest, transaction);
        Connection limited = Scope.current() instanceof BranchScope branch
                ? MessageMarkers.limited(transaction, branch.remaining())
                : transaction;
        return switch (check.markers().claim(gid, digest, limited)) {
            case NEW -> OutgoingMessage.written(client, check, gid, saga);
            case UNCHECKED -> new OutgoingMessage(client, check, gid, Lookups.exists(client.link(), gid) ? null : saga);
            case SENT -> calls.gid == null ? new OutgoingMessage(client, check, gid, null) : sentAgain(gid, saga);
            case OTHER_CONTENT ->
                throw new IllegalStateException(
                        "gid " + gid + " is already used with different content. " + conflict());
            case ROLLED_BACK -> null;
        };
    }

    /** Null if the message was withdrawn. One that the coordinator has lost, as in a restore, is submitted again. */
    private @Nullable OutgoingMessage sentAgain(String gid, NewTransaction saga) {
        Outcome<Void> outcome = Lookups.outcome(client.link(), gid);
        return outcome instanceof Outcome.Cancelled && !calls.delay().isZero()
                ? null
                : new OutgoingMessage(client, check, gid, outcome == null ? saga : null);
    }

    private NewTransaction saga(String gid, String digest, Connection transaction) throws SQLException {
        List<NewBranch> branches = new ArrayList<>();
        branches.add(check.step(digest, transaction));
        branches.addAll(calls.sagaBranches(gid, List.of(CommitCheck.STEP)));
        return new NewTransaction(gid, true, deadline, calls.labels, branches, Link.ANSWER_LIMIT)
                .withCallTimeout(Steps.callTimeout(client, calls.stages)).withDelay(calls.delay());
    }
}

package io.holdfast.client.internal.message;

import io.holdfast.client.internal.framework.LocalTransaction;
import io.holdfast.client.internal.outcome.Lookups;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.participant.DerivedGid;
import io.holdfast.client.internal.plan.CallList;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.fence.internal.workflow.StepWrites;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts a Saga if its database transaction commits. For one thread. */
public final class SagaWithMarker extends MarkerWriter {

    private final String first;
    private final Consumer<String> startAlone;
    private boolean hasBegunAlone;

    /**
     * @param first      the gid, unless a branch has used it in a transaction that was rolled back
     * @param startAlone submits the Saga with a gid, and without a commit check
     */
    public SagaWithMarker(CommitCheck check, CallList<?> saga, String first, Duration deadline,
            Consumer<String> startAlone) {
        super(check, saga, deadline);
        this.first = first;
        this.startAlone = startAlone;
    }

    /** Returns the gid. */
    public String start() {
        return check.framework().send(this);
    }

    /** Without a framework, starts it with the transaction of an operation. Returns the gid, or null if that cannot hold a marker. */
    public @Nullable String startWithOperation(BranchScope branch) {
        try {
            Connection transaction = check.markers().areSupported() ? check.markers().transactionOfBranch() : null;
            if (transaction == null) {
                return null;
            }
            calls.markAsSaga();
            String gid = sendOn(transaction);
            branch.sagas().deferToCommit(gid, null);
            return gid;
        } catch (SQLException e) {
            throw new IllegalStateException("cannot record Saga " + first + " in the database", e);
        }
    }

    @Override
    OutgoingMessage mark(Connection transaction) throws SQLException {
        if (hasUniqueGid()) {
            return withUniqueGid(first, transaction);
        }
        return StepWrites.excluding(transaction, same -> withReusedGid(first, same));
    }

    /** An earlier release, or an operation that needed the outcome, has begun the Saga without a marker. */
    @Override
    @Nullable
    OutgoingMessage claim(String gid, Connection transaction) throws SQLException {
        if (!Lookups.hasNoCommitCheck(client.link(), gid)) {
            return super.claim(gid, transaction);
        }
        // For a known gid, this only compares the actions.
        alone(gid);
        return new OutgoingMessage(client, check, gid, null);
    }

    private void alone(String gid) {
        hasBegunAlone = true;
        startAlone.accept(gid);
    }

    @Override
    String conflict() {
        return calls.gid == null ? DerivedGid.ADVICE : "Give each Saga its own gid";
    }

    @Override
    public String sendWith(LocalTransaction transaction) throws SQLException {
        OutgoingMessage message = enlist(transaction);
        String gid = message.gid();
        if (Scope.current() instanceof BranchScope branch) {
            if (message.hasOwnMarker()) {
                // A Try or action may be cancelled after a rollback, and nothing would then revert the Saga.
                branch.sagas().deferToCommit(gid,
                        branch.isCalledUntilDone() ? () -> startBeforeCommit(message, transaction) : null);
            } else {
                branch.sagas().submitted(gid);
            }
            transaction.enlist(ending -> {
                if (ending == LocalTransaction.Ending.COMMITTED) {
                    branch.sagas().submitted(gid);
                } else if (!hasBegunAlone) {
                    branch.sagas().rolledBack(gid);
                    calls.releasePosition();
                }
            });
        }
        return gid;
    }

    private void startBeforeCommit(OutgoingMessage message, LocalTransaction transaction) {
        alone(message.gid());
        message.withdraw();
        try {
            StepWrites.excluding(transaction.connection(), same -> check.markers().complete(message.gid(), same));
        } catch (SQLException e) {
            throw new IllegalStateException("cannot record Saga " + message.gid() + " in the database", e);
        }
    }
}

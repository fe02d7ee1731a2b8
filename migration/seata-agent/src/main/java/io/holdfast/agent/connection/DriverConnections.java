package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.isPublic;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.sql.CatalogConnection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks how a local transaction ends in the driver. */
final class DriverConnections {

    static final String IN_FAILED_TRANSACTION = "25P02";

    private DriverConnections() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(Driver.connections(), isPublic().and(namedOneOf("commit", "rollback", "setSavepoint")),
                        call -> () -> vetoXaFailure(call)),
                Hook.on(Driver.connections(),
                        isPublic().and(namedOneOf("commit", "setAutoCommit", "rollback", "close", "abort")),
                        DriverConnections::endOrAbort));
    }

    /** A pool does not restore an auto-commit that was turned off past its wrapper, so the next borrower would lose its writes. */
    private static @Nullable Completion endOrAbort(Call call) throws SQLException {
        try {
            return end(call);
        } catch (SQLException refusal) {
            // The transaction manager of a fence restores it, and would report only the closed connection.
            if (call.name().equals("setAutoCommit") && !FencedWork.isEntered()) {
                ((Connection) call.target()).abort(Runnable::run);
            }
            throw refusal;
        }
    }

    /** These calls can fail only because of the branch, and applications tend to catch their exceptions, as around optional nested work. */
    private static void vetoXaFailure(Call call) {
        if (call.failure() != null && !Scope.INTERNAL.isInnermost() && Participation.current() == Participation.XA) {
            Veto.refuse("the driver has rejected " + call.name()
                    + "() within an XA branch. Use neither savepoints nor the unwrapped connection");
        }
    }

    private static @Nullable Completion end(Call call) throws SQLException {
        if (Scope.INTERNAL.isInnermost() || CatalogConnection.isInUse()) {
            return null;
        }
        boolean setsAutoCommit = call.name().equals("setAutoCommit");
        if (setsAutoCommit && !(Boolean) call.argument(0)) {
            return Scope.INTERNAL.enter();
        }
        boolean commits = setsAutoCommit || call.name().equals("commit");
        boolean isPartial = call.name().equals("rollback") && call.arguments().length > 0;
        Driver driver = Driver.of(call.type());
        Connection connection = driver.identity((Connection) call.target());
        LocalTransaction transaction = LocalTransaction.on(connection);
        boolean isByClient = Scope.PROXY.isInnermost() || Scope.AT_TEMPLATE.isInnermost();
        if (isPartial && !isByClient) {
            LocalRollbacks.toSavepoint();
        }
        if (commits) {
            Reconnects.requireSameSession(connection, driver);
        }
        // The client returns to a savepoint only to release the row that it is waiting for.
        if (!isPartial || !isByClient) {
            HeldLocks.release(connection);
        }
        if (transaction != null && commits && transaction.hasLostUndoItems()) {
            throw transaction.refuseIgnoredEnd(connection);
        }
        if (transaction != null && isPartial && isByClient) {
            transaction.beforePartialRollback();
        }
        if (transaction != null && !isByClient && transaction.hasUndoItems()) {
            if (commits || isPartial) {
                throw transaction.refuseBypass(connection);
            }
            transaction.discard("uncommitted AT writes were discarded past Seata's proxy, by the pool, as after a lost"
                    + " database session, or through an unwrapped connection. End the local transaction on the connection that the data source has returned");
        }
        if (commits && (driver.isAborted(connection) || LocalTransaction.isAborted(connection))) {
            refuseAborted(connection);
        }
        if (!isPartial) {
            PendingTables.beforeEnd(connection, commits && Scope.PROXY.isInnermost());
            FencedWork.beforeEnd(connection, commits);
            Reconnects.endLocalTransaction(connection);
            IsolationChanges.endLocalTransaction(connection);
        }
        if (transaction != null && call.name().equals("rollback") && (!isPartial || isByClient)) {
            LocalRollbacks.ofWrites();
        }
        return isPartial ? Scope.INTERNAL.enter() : Scope.INTERNAL.enter(() -> {
            LocalTransaction.end(connection);
            OutsideInsertions.afterEnd(connection, call.failure());
        });
    }

    private static void refuseAborted(Connection connection) throws SQLException {
        // The template restores auto-commit while it passes on the original error.
        if (Scope.AT_TEMPLATE.isInnermost() || Participation.current() == Participation.NONE
                || connection.getAutoCommit()) {
            return;
        }
        String message = Veto.refuse("the database has aborted a local transaction after an SQL error, so its commit"
                + " would lose its writes. Roll back after such an error");
        // Callers assume that a failed commit has ended the transaction.
        connection.rollback();
        throw new SQLException(message, IN_FAILED_TRANSACTION);
    }
}

package io.holdfast.spring.internal.transaction;

import io.holdfast.api.Operation;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.internal.DialectDetection;
import io.holdfast.fence.internal.WriteCounter;
import io.holdfast.fence.internal.workflow.StepProgress;
import io.holdfast.spring.internal.jdbc.BodyWrites;
import io.holdfast.spring.internal.jdbc.BoundConnections;
import io.holdfast.spring.internal.jdbc.SqlListener;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.ConnectionHolder;
/**
 * Applies {@link BodyWrites} to a database transaction that a body or a joined request has begun. The database also counts its writes, which
 * reveals those that the text of the statements does not show. For its thread.
 */
final class UncheckedWrites implements LocalTransaction.Member {

    private final Connection connection;
    private final long intendedBefore = BodyWrites.intendedOnThread();
    private @Nullable WriteCounter counter;

    /** @param connectsLazily whether a query would select the database too early */
    UncheckedWrites(ConnectionHolder holder, boolean connectsLazily) {
        connection = holder.getConnection();
        checkStatements(holder);
        counter = connectsLazily ? null : count();
    }

    static void checkStatements(ConnectionHolder holder) {
        holder.requested();
        BoundConnections.replace(holder, SqlListener.on(holder.getConnection(), BodyWrites::check));
    }

    private @Nullable WriteCounter count() {
        try {
            Dialect dialect = DialectDetection.of(connection);
            // H2 cannot tell a lock from a write.
            return dialect == Dialect.H2
                    ? null
                    : new WriteCounter(connection, dialect,
                            new BranchCall(TransactionContext.current().gid(), "body", Operation.TRY));
        } catch (SQLException | RuntimeException unsupported) {
            return null;
        }
    }

    <T extends @Nullable Object> T excluding(Callable<T> branch) throws Exception {
        verify();
        try {
            return branch.call();
        } finally {
            counter = count();
        }
    }

    @Override
    public void verify() {
        if (counter != null && BodyWrites.intendedOnThread() == intendedBefore
                && counter.progress() == StepProgress.WRITTEN) {
            BodyWrites.checkWrite();
        }
    }

    @Override
    public void ended(LocalTransaction.Ending ending) {
        counter = null;
    }
}

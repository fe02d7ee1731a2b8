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
    private boolean hasStarted;

    /** @param connectsLazily whether a query would select the database too early */
    UncheckedWrites(ConnectionHolder holder, boolean connectsLazily) {
        connection = holder.getConnection();
        BoundConnections.listen(holder, sql -> {
            BodyWrites.check(sql, connection);
            startCounting();
        });
        if (!connectsLazily) {
            startCounting();
        }
    }

    /** Called before each statement. */
    void startCounting() {
        if (!hasStarted) {
            hasStarted = true;
            counter = count();
        }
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
            counter = hasStarted ? count() : null;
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
        hasStarted = true;
        counter = null;
    }
}

package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Vetoes a global transaction if Seata's AT connection loses its writes. */
final class ProxyConnections {

    private static final String PROXY = "rm.datasource.ConnectionProxy";
    private static final String FAILED_COMMIT = "the local commit of AT writes has failed. Repeat the whole global transaction";
    private static final ThreadLocal<@Nullable Execution> EXECUTION = new ThreadLocal<>();

    /** One statement in Seata's template. */
    private static final class Execution {

        final Object statement;
        @Nullable
        String xidOfFailedCommit;
        @Nullable
        LocalTransaction transaction;

        Execution(Object statement) {
            this.statement = statement;
        }
    }

    private ProxyConnections() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("rm.datasource.exec.ExecuteTemplate", "execute", ProxyConnections::execute),
                Hook.onSeata(PROXY, namedOneOf("commit", "setAutoCommit"), ProxyConnections::commit),
                Hook.onSeata("rm.datasource.AbstractConnectionProxy", "close", ProxyConnections::close),
                Hook.onSeata("rm.datasource.AbstractConnectionProxy", "prepareCall", call -> {
                    if (Seata.xid() != null) {
                        throw new SQLException(Veto.refuse("Seata's AT connection has no CallableStatement in a global"
                                + " transaction. Use a prepared statement, as with MyBatis's statementType PREPARED"));
                    }
                    return null;
                }));
    }

    /** Requires {@link Scope#AT_TEMPLATE}. */
    static UndoBuffer currentBuffer() {
        return new UndoBuffer(Members.get(Objects.requireNonNull(EXECUTION.get()).statement, "getConnectionProxy"));
    }

    /** Requires {@link Scope#AT_TEMPLATE}. */
    static void noteWrite(LocalTransaction transaction) {
        Objects.requireNonNull(EXECUTION.get()).transaction = transaction;
    }

    private static Completion execute(Call call) {
        Execution outer = EXECUTION.get();
        // Both overloads end with the statement, a callback and its arguments.
        Execution execution = new Execution(call.argument(call.arguments().length - 3));
        EXECUTION.set(execution);
        return Scope.AT_TEMPLATE.enter(() -> {
            EXECUTION.set(outer);
            Optional.ofNullable(execution.transaction).ifPresent(LocalTransaction::afterStatement);
            if (call.failure() != null && execution.xidOfFailedCommit != null) {
                Veto.cast(execution.xidOfFailedCommit, FAILED_COMMIT);
            } else if (outer == null) {
                Optional.ofNullable(call.failure())
                        .ifPresent(failure -> FailedStatements.note(execution.statement, failure));
            }
        });
    }

    private static Completion commit(Call call) {
        UndoBuffer buffer = new UndoBuffer(call.target());
        String xid = buffer.pendingXid();
        // Spring ignores a failure to restore auto-commit. After an explicit commit, a @GlobalLock method may retry.
        boolean isImplicitUnderLock = xid == null && call.name().equals("setAutoCommit") && buffer.hasItems();
        return Scope.PROXY.enter(() -> {
            if (isImplicitUnderLock && call.failure() != null) {
                HiddenFailures.report(null, "the commit of pending writes has failed when auto-commit was restored");
            }
            if (xid != null && call.failure() == null && !buffer.hasItems() && LocalTransaction.isOpen(buffer)) {
                Veto.cast(xid, LocalTransaction.IGNORED_END);
                throw new SQLException(Veto.refuse(LocalTransaction.IGNORED_END));
            }
            if (xid == null || call.failure() == null) {
                return;
            }
            Execution execution = EXECUTION.get();
            if (execution == null) {
                Veto.cast(xid, FAILED_COMMIT);
            } else {
                // The client repeats an auto-commit statement after a lock conflict.
                execution.xidOfFailedCommit = xid;
            }
        });
    }

    private static @Nullable Completion close(Call call) {
        UndoBuffer buffer = new UndoBuffer(call.target());
        if (!buffer.hasItems()) {
            return null;
        }
        HiddenFailures.report(buffer.pendingXid(),
                "a connection with row locks or uncommitted AT writes was closed. Call commit() or rollback() first,"
                        + " and give a transaction listener its own local transaction");
        try {
            // Some pools would pass the open transaction to their next user.
            ((Connection) call.target()).rollback();
            return null;
        } catch (SQLException e) {
            return () -> {
                throw e;
            };
        }
    }
}

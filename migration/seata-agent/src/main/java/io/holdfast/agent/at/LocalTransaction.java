package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** The local transaction of one of the client's connection proxies. */
final class LocalTransaction {

    private static final Member GET_TARGET = Member.method("getTargetConnection");
    private static final Member GET_DB_TYPE = Member.method("getDbType");
    private static final Member GET_CONTEXT = Member.method("getContext");
    private static final Member IS_AUTO_COMMIT_CHANGED = Member.method("isAutoCommitChanged");
    private static final Member HAS_UNDO_LOG = Member.method("hasUndoLog");
    private static final Member APPEND_LOCK_KEY = Member.method("appendLockKey", String.class);
    private static final Member APPEND_UNDO_LOG = Member.method("appendUndoLog", 1);

    private final Connection proxy;

    LocalTransaction(Connection proxy) {
        this.proxy = proxy;
    }

    /** Statements and savepoints on this connection bypass the client. */
    Connection target() {
        return (Connection) GET_TARGET.get(proxy);
    }

    /** Returns null for another database. */
    @Nullable
    Dialect dialect() {
        return Dialect.of((String) GET_DB_TYPE.get(proxy));
    }

    /** Marks the point before a statement. */
    Checkpoint checkpoint() throws SQLException {
        Object context = GET_CONTEXT.get(proxy);
        boolean isEmpty = (Boolean) IS_AUTO_COMMIT_CHANGED.get(context) && !(Boolean) HAS_UNDO_LOG.get(context);
        return isEmpty ? Checkpoint.atStart(target()) : Checkpoint.atSavepoint(target());
    }

    void addLocks(String lockKeys) {
        APPEND_LOCK_KEY.call(proxy, lockKeys);
    }

    void addUndoItem(Object item) {
        APPEND_UNDO_LOG.call(proxy, item);
    }

    void rollback() throws SQLException {
        proxy.rollback();
    }
}

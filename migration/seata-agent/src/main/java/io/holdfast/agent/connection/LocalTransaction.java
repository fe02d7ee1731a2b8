package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The uncommitted writes on a connection of a driver. Thread-safe. */
final class LocalTransaction {

    static final String IGNORED_END = "a wrapper below Seata's proxy has ignored the end of a local transaction with AT writes, as"
            + " @DSTransactional does. Use @Transactional, and proxy the pools themselves, as with spring.datasource.dynamic.seata=true";

    private static final Map<Connection, LocalTransaction> OPEN = Collections.synchronizedMap(new WeakHashMap<>());
    /** Includes transactions without writes, which have lost their locks. */
    private static final Set<Connection> ABORTED = Collections
            .synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    /** Those with an xid. They outlive a leaked connection, until their global transaction leaves this process. */
    private static final Set<LocalTransaction> BRANCHES = ConcurrentHashMap.newKeySet();

    private final @Nullable String xid;
    private final Thread writer = Thread.currentThread();
    private volatile @Nullable UndoBuffer buffer;
    /** The client clears its buffer once it has ended the transaction, even if a wrapper below its proxy has ignored that. */
    private volatile boolean hadUndoItems;

    private LocalTransaction(@Nullable String xid) {
        this.xid = xid;
    }

    static @Nullable LocalTransaction on(Connection connection) {
        return OPEN.get(connection);
    }

    /** @param buffer where the client records the write, if it does */
    static LocalTransaction addWrite(Connection connection, @Nullable UndoBuffer buffer) throws SQLException {
        String xid = buffer == null ? null : Seata.xid();
        LocalTransaction transaction = OPEN.computeIfAbsent(connection, key -> new LocalTransaction(xid));
        if (!Objects.equals(xid, transaction.xid)) {
            throw transaction.refuse("a local transaction mixes AT writes of a global transaction with other writes."
                    + " End it before you begin or suspend a global transaction or call an action, or use another connection");
        }
        if (xid != null && !transaction.writer.equals(Thread.currentThread())) {
            throw transaction.refuse("two threads write in one local transaction, whose undo log is not thread-safe."
                    + " Give each task a local transaction of its own");
        }
        if (transaction.hasLostUndoItems()) {
            throw transaction.refuseIgnoredEnd(connection);
        }
        if (buffer != null) {
            transaction.buffer = buffer;
        }
        if (xid != null) {
            BRANCHES.add(transaction);
        }
        return transaction;
    }

    void afterStatement() {
        hadUndoItems = hasUndoItems();
    }

    /** The client then removes the undo items since the savepoint, which can be all. */
    void beforePartialRollback() {
        hadUndoItems = false;
    }

    boolean hasLostUndoItems() {
        return hadUndoItems && !Objects.requireNonNull(buffer).hasItems();
    }

    /** Whether the driver still has writes of a global transaction that the client has recorded there. */
    static boolean isOpen(UndoBuffer buffer) {
        return BRANCHES.stream().anyMatch(branch -> branch.hadUndoItems && buffer.isSameAs(branch.buffer));
    }

    SQLException refuseIgnoredEnd(Connection connection) throws SQLException {
        SQLException refusal = refuse(IGNORED_END);
        connection.rollback();
        return refusal;
    }

    static void end(Connection connection) {
        ABORTED.remove(connection);
        LocalTransaction transaction = OPEN.remove(connection);
        if (transaction != null) {
            BRANCHES.remove(transaction);
        }
    }

    static boolean hasWritesOnThisThread(String xid) {
        return BRANCHES.stream().anyMatch(
                branch -> xid.equals(branch.xid) && branch.writer.equals(Thread.currentThread())
                        && branch.hasUndoItems());
    }

    /** Forgets the open branches of some threads, and returns whether any has changed rows. */
    static boolean abandon(String xid, Predicate<Thread> writers) {
        boolean hasWrites = false;
        for (LocalTransaction branch : BRANCHES) {
            if (xid.equals(branch.xid) && writers.test(branch.writer)) {
                hasWrites |= branch.hasUndoItems();
                BRANCHES.remove(branch);
            }
        }
        return hasWrites;
    }

    boolean hasUndoItems() {
        return hadUndoItems || buffer != null && buffer.hasItems();
    }

    /** Without this, a later commit of the proxy would store undo logs for writes that the database has discarded. */
    void discard(String reason) {
        veto(reason);
        Objects.requireNonNull(buffer).clear();
    }

    static void markAborted(Connection connection) {
        ABORTED.add(connection);
    }

    static boolean isAborted(Connection connection) {
        return ABORTED.contains(connection);
    }

    SQLException refuseBypass(Connection connection) throws SQLException {
        SQLException refusal = refuse(
                "a local transaction with AT writes was committed or rolled back past Seata's proxy."
                        + " Call commit() or rollback() on the connection that the data source has returned");
        // Druid skips a rollback after a failed commit, and commits when it restores auto-commit.
        connection.rollback();
        return refusal;
    }

    private SQLException refuse(String reason) {
        if (!Objects.equals(xid, Seata.xid())) {
            veto(reason);
        }
        return new SQLException(Veto.refuse(reason));
    }

    private void veto(String reason) {
        if (xid != null) {
            Veto.cast(xid, reason);
        }
    }
}

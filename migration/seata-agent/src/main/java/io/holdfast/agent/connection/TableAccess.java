package io.holdfast.agent.connection;

import io.holdfast.agent.hook.CallStack;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.statement.RowSelection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;

/** Applies the declarations of unlocked and owned tables to the local transaction on one connection. Confined to its thread. */
final class TableAccess {

    private static final Pattern BATCH_LOADERS = Pattern
            .compile("org\\.hibernate\\.loader\\..*(?:Batch|Sub[Ss]elect).*");

    private final Connection connection;
    private final boolean isPostgres;

    TableAccess(Connection connection, boolean isPostgres) {
        this.connection = connection;
        this.isPostgres = isPostgres;
    }

    /** A table that bypasses the proxy has no global locks, but a fence does not depend on those. */
    static boolean isWaived(String name) {
        return Waiver.UNLOCKED_TABLES.lists(name) || Waiver.UNMANAGED_TABLES.lists(name) && !FencedWork.isEntered()
                || Waiver.UNMANAGED_FUNCTIONS.lists(name);
    }

    /** Whether a statement on the table needs no row lock of its own. */
    boolean isCovered(String table) {
        return (isWaived(table) && !XaWrites.areHiddenIn(connection, table))
                || Waiver.ownerOf(table).filter(owner -> HeldLocks.include(connection, owner)).isPresent();
    }

    void requireReadable(String table) throws SQLException {
        requireReadable(table, "is read without a lock",
                "Read it by a unique key in a SELECT of its own with FOR UPDATE, even if this transaction has already locked the row");
    }

    void requireReadable(String table, String problem, String remedy) throws SQLException {
        if (!isCovered(table)) {
            throw refuse(table, problem, remedy);
        }
        requireNoSnapshot(table);
    }

    /** Hibernate would add the keys of other owners to the query, and keep their rows until the application has locked those owners too. */
    void requireNoPrefetch(String table, Tokens query) throws SQLException {
        if (Waiver.ownerOf(table).isPresent() && !isWaived(table)
                && (query.contains("in", "(") || query.contains("any", "("))
                && CallStack.classNames().anyMatch(name -> BATCH_LOADERS.matcher(name).matches())) {
            throw refuse(table, "is fetched in a batch, which can include the rows of an unlocked owner",
                    "Turn off batch and subselect fetching for it");
        }
    }

    /** For the table that a statement writes or locks. */
    void requireOwner(String table, Effect effect) throws SQLException {
        if (isCovered(table)) {
            if (isPostgres) {
                // Unlike those of InnoDB, its writes and locking reads search the snapshot.
                requireNoSnapshot(table);
            }
        } else if (effect == Effect.WRITE && Waiver.ownerOf(table).isPresent()) {
            throw refuse(table, "is written without the lock of its owner", "");
        }
    }

    private void requireNoSnapshot(String table) throws SQLException {
        if (!isWaived(table) && connection.getTransactionIsolation() != Connection.TRANSACTION_READ_COMMITTED) {
            throw new SQLException(Veto.refuse("a read of " + table
                    + " can return a snapshot from before the lock of its owner. Use READ COMMITTED, which for a fence or XA is a setting of the pool"));
        }
    }

    boolean selectsByKey(String text) throws SQLException {
        return RowSelection.isByKey(text, connection, isPostgres);
    }

    /** A rollback restores the version, so the next write repeats the one that an outside read may have seen. */
    void requireReliableVersion(String table, String text) throws SQLException {
        if (Waiver.UNCOMMITTED_READS.lists(table) && !HeldLocks.include(connection, table)
                && RowSelection.of(text, isPostgres).filter(RowSelection::comparesVersion).isPresent()) {
            throw new SQLException(Veto.refuse("a version of " + table + " that was read under "
                    + Waiver.UNCOMMITTED_READS.property() + " may stem from a write that was rolled back."
                    + " Read the row with FOR UPDATE in this local transaction, and apply the change to that result"));
        }
    }

    SQLException refuse(String table, String problem, String remedy) {
        return new SQLException(Veto.refuse(describe(table, problem, remedy)));
    }

    String describe(String table, String problem, String remedy) {
        if (isWaived(table) && XaWrites.areHiddenIn(connection, table)) {
            return describeHiddenWrites(table, problem);
        }
        return table + " " + problem + ", so the result can " + anomaly() + ". "
                + Waiver.ownerOf(table)
                        .map(owner -> HeldLocks.include(connection, owner) ? remedy : remedyWithoutLockOf(owner))
                        .orElse(remedy + ", or list it in " + Waiver.OWNED_TABLES.property() + " or "
                                + Waiver.UNLOCKED_TABLES.property());
    }

    static String describeHiddenWrites(String table, String problem) {
        return table + " " + problem + ", and could miss the writes of an earlier XA branch of its own transaction."
                + " Use the table in one local transaction";
    }

    private String remedyWithoutLockOf(String owner) {
        return HeldLocks.haveMissed(connection, owner)
                ? "A statement on " + owner + " has found no row to lock, or has an aggregate. Create each owner first"
                : "First lock the row of " + owner + " with FOR UPDATE in this local transaction";
    }

    private static String anomaly() {
        switch (Participation.current()) {
            case AT :
                return "depend on undecided writes";
            case XA :
                return "miss prepared writes";
            default :
                return "miss the writes of a method whose fence has not committed yet";
        }
    }
}

package io.holdfast.agent.table;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.lang.reflect.Constructor;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** The rollback of one branch, which succeeds only if it has itself restored the before images. Confined to its thread. */
final class Rollback {

    private static final ThreadLocal<Rollback> CURRENT = new ThreadLocal<>();

    private final Object dataSource;
    private final BranchLog.Search search;
    private final Set<String> inspectedTables = new HashSet<>();
    private Map<?, ?> context = Collections.emptyMap();
    /** That of the current undo item, if it has several rows. */
    private @Nullable UndoOrder order;

    private Rollback(Call undo) {
        dataSource = undo.argument(0);
        search = BranchLog.UNDO.beginSearch((String) undo.argument(1), (Long) undo.argument(2));
    }

    static void requireValidation() throws SQLException {
        if (!Boolean.TRUE
                .equals(Members.field(Seata.type(ClientClasses.UNDO_EXECUTOR), "IS_UNDO_DATA_VALIDATION_ENABLE"))) {
            throw new Refusal(
                    "with client.undo.dataValidation=false, a rollback overwrites the writes of others; remove that setting");
        }
    }

    static @Nullable Completion onStart(Call call) {
        if (!Session.isSupported(call.argument(0))) {
            return null;
        }
        Rollback rollback = new Rollback(call);
        Completion leave = Scope.enter(CURRENT, rollback);
        return () -> {
            leave.run();
            Throwable failure = call.failure();
            // The repair of a blocked branch deletes its undo log.
            if (failure == null || isBlocking(failure)) {
                rollback.search.end();
            }
        };
    }

    private static boolean isBlocking(Throwable failure) {
        return Members.has(failure, "getCode")
                && String.valueOf(Members.call(failure, "getCode")).equals("BranchRollbackFailed_Unretriable");
    }

    static @Nullable Completion onContext(Call call) {
        Rollback rollback = CURRENT.get();
        return rollback == null ? null : () -> {
            Object parsed = call.result();
            rollback.context = parsed == null ? Collections.emptyMap() : (Map<?, ?>) parsed;
            // The client can start over in a new local transaction.
            rollback.inspectedTables.clear();
        };
    }

    /** A pool can return a connection whose schema an earlier borrower has changed. */
    static @Nullable Completion onMissingUndoLog(Call call) throws SQLException {
        Rollback rollback = CURRENT.get();
        if (rollback != null) {
            Session session = new Session(rollback.dataSource, (Connection) call.argument(3));
            requireUsable(session);
            RollbackLocations.requireThatOfWriter(session);
            rollback.search.missIn(RollbackLocations.undoTable(), session.connection, session.catalog.isPostgres());
        }
        return null;
    }

    static @Nullable Completion onUndo(Call call) throws SQLException, ReflectiveOperationException {
        Rollback rollback = CURRENT.get();
        if (rollback == null) {
            return null;
        }
        requireValidation();
        Session session = new Session(rollback.dataSource, (Connection) call.argument(0));
        requireUsable(session);
        TimeZones.requireThoseOfWriter(session, rollback.context);
        rollback.order = null;
        requireAllColumns(session, Members.get(call.target(), "getSqlUndoLog"));
        return () -> {
            if (rollback.order != null && UndoOrder.isViolation(call.failure()) && rollback.order.retry()) {
                call.returnInstead(null);
            }
            Object item = Members.get(call.target(), "getSqlUndoLog");
            if (call.failure() == null && changesRows(item)
                    && !Image.before(item)
                            .matches(new Image(Members.get(call.target(), "queryCurrentRecords", call.argument(0))))) {
                throw dirty(item, "the restored rows differ from the before image");
            }
        };
    }

    private static void requireUsable(Session session) throws SQLException {
        RollbackLocations.require(session);
        DurableCommits.require(session.connection, session.catalog.isPostgres());
    }

    /** The client skips rows that equal the before image, which loses the write that has made them so. */
    static Completion onValidation(Call call) {
        return () -> {
            Object item = Members.get(call.target(), "getSqlUndoLog");
            if (call.failure() == null && Boolean.FALSE.equals(call.result()) && changesRows(item)) {
                throw dirty(item, "a write outside the transaction has restored the before image");
            }
            Rollback rollback = CURRENT.get();
            if (rollback != null && Boolean.TRUE.equals(call.result())) {
                rollback.requireNoSideEffects((Connection) call.argument(0), item);
                if (UndoOrder.matters(call.target())) {
                    rollback.order = new UndoOrder(call.target(),
                            new Session(rollback.dataSource, (Connection) call.argument(0)));
                }
            }
        };
    }

    /** The table may have changed since its admission. On MariaDB and MySQL, the validation has already locked its definition. */
    private void requireNoSideEffects(Connection connection, Object undoItem)
            throws SQLException, ReflectiveOperationException {
        String name = (String) Members.get(undoItem, "getTableName");
        if (!inspectedTables.add(name)) {
            return;
        }
        Session session = new Session(dataSource, connection);
        Table table = Table.resolve(session.catalog, name);
        if (TableAdmission.isAccepted(table)) {
            return;
        }
        if (session.catalog.isPostgres()) {
            try (Statement statement = session.connection.createStatement()) {
                statement.execute("lock table " + table.sql + " in row exclusive mode");
            }
        }
        for (TableDefect defect : TableDefect.values()) {
            if (defect.writesOtherRows() && defect.affects(session.catalog, table)) {
                throw dirty(undoItem, "it has " + defect.description() + "; remove that or add the table to "
                        + Waiver.TABLES.property() + ", and retry the rollback");
            }
        }
    }

    /** A deleted row would return with the current default of a new column, and miss its backfill. The query also locks the definition. */
    private static void requireAllColumns(Session session, Object undoItem)
            throws SQLException, ReflectiveOperationException {
        if (!Members.get(undoItem, "getSqlType").toString().equals("DELETE") || !changesRows(undoItem)) {
            return;
        }
        String name = (String) Members.get(undoItem, "getTableName");
        List<Cell> deleted = Image.before(undoItem).rows().get(0);
        try (Statement statement = session.connection.createStatement();
                ResultSet none = statement.executeQuery("select * from " + name + " limit 0")) {
            for (int i = 1; i <= none.getMetaData().getColumnCount(); i++) {
                String column = none.getMetaData().getColumnName(i);
                if (deleted.stream().noneMatch(cell -> cell.column().equalsIgnoreCase(column))) {
                    throw dirty(undoItem,
                            "the column " + column + " was added after the DELETE; restore the rows yourself");
                }
            }
        }
    }

    private static boolean changesRows(Object undoItem) {
        return !Image.before(undoItem).matches(Image.after(undoItem));
    }

    private static SQLException dirty(Object undoItem, String reason) throws ReflectiveOperationException {
        String message = "Holdfast agent: cannot roll back " + Members.get(undoItem, "getTableName") + ": " + reason
                + ". See " + Veto.MANUAL;
        // The client's own log omits the cause.
        Logger.getLogger(Rollback.class.getName()).severe(message);
        Class<?> type;
        try {
            type = Seata.type("rm.datasource.undo.SQLUndoDirtyException");
        } catch (IllegalStateException absentInOldClients) {
            return new SQLException(message);
        }
        Constructor<?> constructor = type.getDeclaredConstructor(String.class);
        constructor.setAccessible(true);
        return (SQLException) constructor.newInstance(message);
    }
}

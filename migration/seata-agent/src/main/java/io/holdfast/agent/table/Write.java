package io.holdfast.agent.table;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One AT statement, whose tables are verified before it runs, and whose images as the client reads them. Confined to its thread. */
final class Write {

    private static final ThreadLocal<Write> CURRENT = new ThreadLocal<>();

    enum Kind {
        INSERT, DELETE, UPDATE;

        static Kind of(Object recognizer) {
            String type = ((Enum<?>) Members.get(recognizer, "getSQLType")).name();
            return Stream.of(values()).filter(kind -> kind.name().equals(type)).findFirst().orElse(UPDATE);
        }
    }

    private final Session session;
    private final Kind kind;
    private final IdentityHashMap<Object, TableShape> shapesByMeta = new IdentityHashMap<>();

    private Write(Session session, Object executor) throws SQLException {
        this.session = session;
        List<?> several = (List<?>) Members.field(executor, "sqlRecognizers");
        List<?> recognizers = several != null
                ? several
                : Collections.singletonList(Objects.requireNonNull(Members.field(executor, "sqlRecognizer")));
        kind = Kind.of(recognizers.get(0));
        for (Object recognizer : recognizers) {
            String name = (String) Members.get(recognizer, "getTableName");
            TableShape shape = TableAdmission.admit(session, name);
            if (several != null) {
                // An executor returns its first result for every name.
                Members.setField(executor, "tableMeta", null);
            }
            Object meta = Members.get(executor, "getTableMeta", name);
            shape.requireMatch(meta);
            shape.markAutoUpdated(meta);
            shapesByMeta.put(meta, shape);
        }
    }

    static @Nullable Completion onExecution(Call call) throws SQLException {
        Object proxy = Members.get(Objects.requireNonNull(Members.field(call.target(), "statementProxy")),
                "getConnectionProxy");
        Session session = Session.of(proxy);
        if (!(Boolean) Members.get(Members.get(proxy, "getContext"), "inGlobalTransaction")) {
            if (Session.isSupported(session.dataSource)) {
                Object recognizer = Objects.requireNonNull(Members.field(call.target(), "sqlRecognizer"));
                TableAdmission.admitUnderGlobalLock(session, (String) Members.get(recognizer, "getTableName"));
            }
            return KeyLocks.enter(proxy, call.target());
        }
        if (!Session.isSupported(session.dataSource)) {
            throw new Refusal("AT writes to " + Session.typeOf(session.dataSource)
                    + " cannot be verified; use MariaDB, MySQL or PostgreSQL, or another mode");
        }
        Rollback.requireValidation();
        RollbackLocations.require(session);
        Write write = new Write(session, call.target());
        Completion leaveLocks = KeyLocks.enter(proxy, call.target());
        Completion leave = Scope.enter(CURRENT, write);
        return leaveLocks == null ? leave : () -> {
            leave.run();
            leaveLocks.run();
        };
    }

    static Completion onImage(Call call) {
        Write write = CURRENT.get();
        return () -> {
            Object records = call.result();
            if (records != null) {
                Image image = new Image(records);
                if (write != null) {
                    write.verify(image);
                }
                KeyLocks.read(image);
            }
        };
    }

    private void verify(Image image) throws SQLException, ReflectiveOperationException {
        if (image.rows().isEmpty()) {
            return;
        }
        TableShape shape = shapesByMeta.get(image.tableMeta());
        if (shape == null) {
            throw new Refusal(
                    "the client has read an image of a table that was not verified; write one table per statement");
        }
        if (kind == Kind.UPDATE && image.hasAmbiguousKeys()) {
            throw new Refusal("the client confuses keys of " + shape.table
                    + " that contain underscores; update one row per statement");
        }
        if (kind == Kind.DELETE || kind == Kind.UPDATE && hasUniqueColumn(shape, image)) {
            TableAdmission.requireVisibleChildren(session, shape.table);
        }
        Object undoItem = Serialization.roundTrip(shape.table, image);
        StoredValues stored = new StoredValues(session, shape, undoItem);
        for (List<Cell> row : Image.before(undoItem).rows()) {
            if (kind == Kind.UPDATE) {
                shape.requireAutoUpdatedIn(row);
            } else {
                // An insertion of 0 generates a key, so its image would be that of an older row.
                stored.requireInsertable(row);
            }
            // The rollback of an insert sends only the key.
            stored.requireEqual(
                    kind == Kind.INSERT ? row.stream().filter(Cell::isKey).collect(Collectors.toList()) : row);
        }
    }

    /** The image of an update has the primary key, which cannot change, and the assigned columns. */
    private boolean hasUniqueColumn(TableShape shape, Image image) throws SQLException {
        if (session.catalog.isPostgres()) {
            return false;
        }
        List<List<String>> keys = UniqueKeys.of(shape.table.sql, session.connection, false);
        return image.rows().get(0).stream().filter(cell -> !cell.isKey())
                .map(cell -> cell.column().toLowerCase(Locale.ROOT))
                .anyMatch(column -> keys.stream().anyMatch(key -> key.contains(column)));
    }
}

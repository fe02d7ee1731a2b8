package io.holdfast.agent.table;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.math.BigInteger;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Lets the database compare its values with those that a rollback would send. A comparison in Java could not see what the driver loses
 * when it reads or binds them.
 */
final class StoredValues {

    private static final Pattern TIME = Pattern.compile("date|datetime|time|timestamp|timestamptz");
    /** MariaDB and MySQL send it with only six digits. */
    private static final String FLOAT = "float";
    private static final Pattern BYTES = Pattern.compile(".*(blob|binary)");
    private static final Pattern TEXT = Pattern.compile(".*(char|text)");
    /** What a conversion between character sets leaves of a character that it cannot map. */
    private static final Pattern REPLACEMENT = Pattern.compile("[?\\x{FFFD}]");

    private final Session session;
    private final TableShape shape;
    private final Object undoExecutor;

    StoredValues(Session session, TableShape shape, Object undoItem) {
        this.session = session;
        this.shape = shape;
        undoExecutor = Members.get(Seata.type("rm.datasource.undo.UndoExecutorFactory"), "getUndoExecutor",
                Session.typeOf(session.dataSource), undoItem);
    }

    /** The transaction has already locked the row. */
    void requireEqual(List<Cell> row) throws SQLException {
        for (Cell cell : row) {
            // The driver reads NaN and the infinities as such, but cannot bind them.
            if (cell.jdbcType() == Types.NUMERIC && cell.value() instanceof Double || isLostSign(cell)) {
                throw refuse(cell);
            }
        }
        List<Cell> doubtful = row.stream().filter(this::isDoubtful).collect(Collectors.toList());
        if (doubtful.isEmpty()) {
            return;
        }
        List<Cell> key = row.stream().filter(Cell::isKey).collect(Collectors.toList());
        // Only a locking read is certain to see the current row.
        String query = "select " + doubtful.stream().map(this::comparison).collect(Collectors.joining(", "))
                + " from " + shape.table.sql + " where "
                + key.stream().map(cell -> session.catalog.quote(cell.column()) + " = ?")
                        .collect(Collectors.joining(" and "))
                + " for update";
        try (PreparedStatement select = session.connection.prepareStatement(query)) {
            Members.call(undoExecutor, "undoPrepare", select, fields(doubtful), fields(key));
            try (ResultSet equal = select.executeQuery()) {
                if (!equal.next()) {
                    throw refuse(key.get(0));
                }
                for (int i = 0; i < doubtful.size(); i++) {
                    if (!equal.getBoolean(i + 1)) {
                        throw refuse(doubtful.get(i));
                    }
                }
            }
        }
    }

    /** MariaDB and MySQL generate a new value when a rollback inserts 0. */
    void requireInsertable(List<Cell> row) throws SQLException {
        for (Cell cell : row) {
            if (!session.catalog.isPostgres() && shape.isAutoIncremented(cell.column())
                    && String.valueOf(cell.value()).equals("0")) {
                throw refuse(cell);
            }
        }
    }

    /** MySQL can compute a negative zero, but reads the literal {@code -0.0} as zero. */
    private boolean isLostSign(Cell cell) {
        Object value = cell.value();
        return !session.catalog.isPostgres() && (Objects.equals(value, -0.0) || Objects.equals(value, -0.0f));
    }

    /** Spares the query for values that every driver transfers exactly. */
    private boolean isDoubtful(Cell cell) {
        Object value = cell.value();
        String type = shape.typeOf(cell.column());
        if (session.catalog.isPostgres()) {
            return value != null && TIME.matcher(type).matches();
        }
        // Drivers can read a zero date or an empty BLOB as null.
        return TIME.matcher(type).matches() || BYTES.matcher(type).matches() || type.equals(FLOAT)
                || value instanceof Boolean
                || (value instanceof Number && exceedsSignedType((Number) value, cell.jdbcType()))
                || (value instanceof String && TEXT.matcher(type).matches()
                        && REPLACEMENT.matcher((String) value).find());
    }

    private static boolean exceedsSignedType(Number value, int jdbcType) {
        switch (jdbcType) {
            case Types.TINYINT :
                return value.longValue() > Byte.MAX_VALUE;
            case Types.SMALLINT :
                return value.longValue() > Short.MAX_VALUE;
            case Types.INTEGER :
                return value.longValue() > Integer.MAX_VALUE;
            default :
                return value instanceof BigInteger && ((BigInteger) value).bitLength() >= Long.SIZE;
        }
    }

    private String comparison(Cell cell) {
        String column = session.catalog.quote(cell.column());
        if (cell.value() == null) {
            return "concat(" + column + ") <=> ?";
        }
        if (shape.typeOf(cell.column()).equals(FLOAT)) {
            return column + " = cast(? as float)";
        }
        // Two instants have the same local time when daylight saving time ends.
        return !session.catalog.isPostgres() && shape.typeOf(cell.column()).equals("timestamp")
                ? "unix_timestamp(" + column + ") = unix_timestamp(?)"
                : column + " = ?";
    }

    private static List<Object> fields(List<Cell> cells) {
        return cells.stream().map(cell -> cell.field).collect(Collectors.toCollection(ArrayList::new));
    }

    private Refusal refuse(Cell cell) {
        return new Refusal("a rollback cannot restore a value of " + shape.table + "." + cell.column()
                + " exactly; change that value outside a global transaction, or change the column's type or the driver's settings");
    }
}

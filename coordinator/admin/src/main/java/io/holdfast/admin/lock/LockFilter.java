package io.holdfast.admin.lock;

import io.holdfast.core.Transaction;
import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.engine.operations.Bounds;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Selects row locks. An empty text matches everything.
 *
 * @param database a part of the database's name or of one of its aliases, in any case
 * @param table    the whole name, in any case
 * @param key      the whole primary key, in any case
 */
public record LockFilter(String database, String table, String key, String gid) {

    /** Longer than the primary keys that MariaDB and PostgreSQL can index. */
    private static final int MAX_CHARS = 4_096;

    public LockFilter {
        Bounds.text("database", database, 0, MAX_CHARS);
        Bounds.text("table", table, 0, MAX_CHARS);
        Bounds.text("key", key, 0, MAX_CHARS);
        Bounds.text("gid", gid, 0, Bounds.MAX_GID_CHARS);
        database = database.toLowerCase(Locale.ROOT);
    }

    boolean matches(Transaction transaction) {
        return gid.isEmpty() || gid.equals(transaction.gid());
    }

    /** The matching rows. */
    Stream<Row> rows(RowLocks locks) {
        if (locks.names().stream().noneMatch(name -> name.toLowerCase(Locale.ROOT).contains(database))) {
            return Stream.empty();
        }
        return locks.rows().stream().filter(row -> (table.isEmpty() || table.equalsIgnoreCase(row.table()))
                && (key.isEmpty() || key.equalsIgnoreCase(row.key())));
    }
}

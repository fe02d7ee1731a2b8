package io.holdfast.core.lock;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The rows that one branch locks, all or none. Immutable. */
public final class RowLocks {

    public static final RowLocks NONE = new RowLocks("", List.of(), List.of());

    /** Rows that are held under this name conflict with those of every database that has it as an alias. */
    public static final String ANY_DATABASE = "*";

    /** The row, its key and its entry in the {@link LockTable}. */
    private static final int BYTES_PER_ROW = 200;

    private final String database;
    private final List<String> aliases;
    private final List<Row> rows;
    private final long estimatedBytes;

    /**
     * @param aliases other names of the same database. Rows are held under {@code database} only, and conflict under every name, so a held
     *                lock stays effective when an alias is added
     */
    public RowLocks(String database, List<String> aliases, List<Row> rows) {
        this.database = database;
        this.aliases = List.copyOf(aliases);
        this.rows = List.copyOf(new LinkedHashSet<>(rows));
        long bytes = database.length();
        for (String alias : aliases) {
            bytes += alias.length();
        }
        for (Row row : this.rows) {
            bytes += BYTES_PER_ROW + row.table().length() + row.key().length();
        }
        this.estimatedBytes = bytes;
    }

    public String database() {
        return database;
    }

    /** The database that the client has named. */
    public String displayName() {
        return database.equals(ANY_DATABASE) && !aliases.isEmpty() ? aliases.getFirst() : database;
    }

    public List<String> aliases() {
        return aliases;
    }

    /** Without duplicates, in the order of the request. */
    public List<Row> rows() {
        return rows;
    }

    public long estimatedBytes() {
        return estimatedBytes;
    }

    /** The database and its aliases. */
    public List<String> names() {
        List<String> names = new ArrayList<>(aliases.size() + 1);
        names.add(database);
        names.addAll(aliases);
        return names;
    }

    /** A common alias, such as {@link #ANY_DATABASE}, is not enough, because neither holds its rows under that name. */
    boolean sharesDatabaseWith(RowLocks other) {
        return database.equals(other.database) || aliases.contains(other.database) || other.aliases.contains(database);
    }

    /** Each row under each name. */
    List<RowId> conflicting() {
        List<RowId> ids = new ArrayList<>(rows.size() * (aliases.size() + 1));
        for (String name : names()) {
            for (Row row : rows) {
                ids.add(new RowId(name, row));
            }
        }
        return ids;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RowLocks that && database.equals(that.database) && aliases.equals(that.aliases)
                && rows.equals(that.rows);
    }

    @Override
    public int hashCode() {
        return Objects.hash(database, aliases, rows);
    }

    @Override
    public String toString() {
        return "RowLocks[" + rows.size() + " in " + database + "]";
    }
}

package io.holdfast.fence;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Thrown when the fence table does not exist and either the settings or the database prevent its creation. */
public final class MissingFenceTableException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final String table;
    private final String createSql;
    private final boolean isSharded;

    /**
     * Creates an exception whose message includes the DDL of the table.
     *
     * @param statements the statements that create the table
     * @param isSharded  see {@link #isSharded}
     */
    public MissingFenceTableException(String table, List<String> statements, boolean isSharded,
            @Nullable Throwable cause) {
        super("the table " + table + " " + advice(isSharded) + ":\n\n" + script(statements), cause);
        this.table = table;
        this.isSharded = isSharded;
        createSql = script(statements);
    }

    /** The table is never created behind ShardingSphere: it may exist on a shard already, and a second one would hide its rows. */
    private static String advice(boolean isSharded) {
        return isSharded
                ? "is unknown to ShardingSphere. List it in the rule !SINGLE, and create it directly on one shard"
                : "is missing. Create it with the statements below, or allow the fence to create it"
                        + " (holdfast.fence.create=always, or FenceSettings.withCreate for a Fence of your own)";
    }

    private static String script(List<String> statements) {
        return statements.stream().map(sql -> sql.endsWith(";") ? sql : sql + ";").collect(Collectors.joining("\n"));
    }

    /** The name of the table. */
    public String table() {
        return table;
    }

    /** Returns the DDL statements of the table, each terminated by a semicolon. */
    public String createSql() {
        return createSql;
    }

    /** Returns whether the table is behind ShardingSphere, where it is never created automatically. */
    public boolean isSharded() {
        return isSharded;
    }
}

package io.holdfast.fence;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The table of a fence is missing, and the settings or the database do not allow to create it. */
public final class MissingFenceTableException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final String table;
    private final String createSql;
    private final boolean isSharded;

    MissingFenceTableException(String table, List<String> statements, @Nullable Throwable cause) {
        this(table, "is missing. Create it with the statements below, or allow the fence to create it"
                + " (holdfast.fence.create=always, or FenceSettings.withCreate for a Fence of your own)", statements,
                cause, false);
    }

    private MissingFenceTableException(String table, String advice, List<String> statements,
            @Nullable Throwable cause, boolean isSharded) {
        super("the table " + table + " " + advice + ":\n\n" + script(statements), cause);
        this.table = table;
        this.isSharded = isSharded;
        createSql = script(statements);
    }

    /** It is never created there: it may exist on a shard already, and a second one would hide its rows. */
    static MissingFenceTableException behindShardingSphere(String table, List<String> statements, Throwable cause) {
        return new MissingFenceTableException(table, "is unknown to ShardingSphere. List it in the rule !SINGLE, and"
                + " create it directly on one shard", statements, cause, true);
    }

    private static String script(List<String> statements) {
        return statements.stream().map(sql -> sql.endsWith(";") ? sql : sql + ";").collect(Collectors.joining("\n"));
    }

    /** The name of the table. */
    public String table() {
        return table;
    }

    /** The statements that create it, each ended by a semicolon. */
    public String createSql() {
        return createSql;
    }

    /** Whether the table is behind ShardingSphere, where no setting creates it. */
    public boolean isSharded() {
        return isSharded;
    }
}

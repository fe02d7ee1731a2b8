package io.holdfast.agent.sql;

/** What a statement does to the data and to its local transaction. An unknown command counts as a write. */
public enum Effect {

    NONE,
    LOCK,
    WRITE,
    /** It can commit or roll back earlier writes. */
    END;

    public static Effect of(Tokens sql) {
        if (sql.is(0, "begin") && sql.is(1, "not")) {
            // MariaDB's anonymous block.
            return WRITE;
        }
        if (sql.is(0, "commit", "rollback", "begin", "start", "end", "abort", "xa")
                || sql.is(0, "prepare") && sql.is(1, "transaction") || sql.is(0, "set") && sql.mentions("autocommit")) {
            return END;
        }
        if (sql.is(0, "show", "use", "savepoint", "release", "reset", "discard", "deallocate", "fetch", "close", "kill")
                || sql.is(0, "explain", "describe", "desc") && !sql.contains("analyze") && !sql.contains("analyse")) {
            return NONE;
        }
        boolean isQuery = sql.is(0, "select", "with", "values", "table", "set", "explain", "declare")
                || sql.is(0, "copy") && sql.contains("to", "stdout");
        return isQuery ? ofQuery(sql) : WRITE;
    }

    private static Effect ofQuery(Tokens sql) {
        Effect effect = sql.contains("lock", "in", "share") ? LOCK : NONE;
        for (int i = 1; i < sql.size(); i++) {
            if (sql.is(i, "update", "share") && sql.is(i - 1, "for", "key") && !sql.is(0, "set")) {
                effect = LOCK;
            } else if (sql.is(i, "into") && !sql.is(i + 1, "@")
                    || sql.is(i, "update", "delete") && sql.isName(i + 1) && !sql.is(0, "select")) {
                return WRITE;
            }
        }
        return effect;
    }
}

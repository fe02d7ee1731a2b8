package io.holdfast.agent.xa;

import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.util.stream.IntStream;

/** Recognizes the statements that rely on shared row locks, which MariaDB releases when it prepares a branch. */
final class SharedLocks {

    private SharedLocks() {
    }

    static boolean areTakenBy(Tokens sql) {
        return sql.contains("lock", "in", "share") || sql.contains("for", "share")
                || (Effect.of(sql) == Effect.WRITE || sql.is(0, "set")) && (hasUnlockedQuery(sql) || joinsTables(sql));
    }

    /** {@code FOR UPDATE} covers only its own query block. */
    private static boolean hasUnlockedQuery(Tokens sql) {
        return IntStream.range(0, sql.size()).filter(start -> sql.is(start, "select"))
                .anyMatch(start -> clause(sql, start, "select")
                        .anyMatch(i -> sql.is(i, "from") && !sql.is(i + 1, "dual"))
                        && clause(sql, start, "select").noneMatch(i -> sql.is(i, "for") && sql.is(i + 1, "update")));
    }

    private static boolean joinsTables(Tokens sql) {
        return sql.is(0, "update", "delete") && clause(sql, 0, "set", "where", "order", "returning")
                .anyMatch(i -> sql.is(i, "join", "straight_join", ",", "(")
                        && !sql.is(i - 1, "index", "key", "partition"));
    }

    /** The indexes that follow a token at its level of parentheses, up to one of the keywords. */
    private static IntStream clause(Tokens sql, int start, String... ends) {
        IntStream.Builder indexes = IntStream.builder();
        for (int i = start + 1, depth = 0; i < sql.size() && depth >= 0 && !(depth == 0 && sql.is(i, ends)); i++) {
            if (depth == 0) {
                indexes.add(i);
            }
            depth += sql.is(i, "(") ? 1 : sql.is(i, ")") ? -1 : 0;
        }
        return indexes.build();
    }
}

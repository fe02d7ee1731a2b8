package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Reads the result of a driver's statement without consuming it. */
final class RowCounts {

    private static final Pattern SELF_ASSIGNMENTS = Pattern
            .compile("duplicate key update(?: (\\S+) = (?:\\1|(?:values?|last_insert_id) \\( \\1 \\))(?: ,)?)+$"
                    + "|on conflict \\([^)]*?\\b(\\S+) [^)]*\\) do update set \\2 = \\S+ \\. \\2(?: returning .*)?$");

    private RowCounts() {
    }

    /** One count for each execution, which can be {@link Statement#SUCCESS_NO_INFO}. A result set counts as at most one row. */
    static LongStream of(Call statement) throws SQLException {
        Object result = statement.result();
        if (result instanceof Boolean) {
            Statement target = (Statement) statement.target();
            result = (Boolean) result ? target.getResultSet() : Integer.valueOf(target.getUpdateCount());
        }
        if (result instanceof ResultSet) {
            return LongStream.of(((ResultSet) result).isBeforeFirst() ? 1 : 0);
        }
        if (result instanceof int[]) {
            return IntStream.of((int[]) result).asLongStream();
        }
        if (result instanceof long[]) {
            return LongStream.of((long[]) result);
        }
        return LongStream.of(result instanceof Number ? ((Number) result).longValue() : 0);
    }

    /** For a successful write. The count of a routine does not cover all its rows, so it passes. Of statements with semicolons, only the first counts. */
    static boolean indicateChange(Call write, List<Tokens> statements) throws SQLException {
        if (statements.stream().anyMatch(sql -> Effect.of(sql) == Effect.WRITE
                && !sql.is(0, "insert", "update", "delete", "replace", "merge", "with"))
                || statements.stream().noneMatch(sql -> Effect.of(sql) == Effect.WRITE)) {
            return true;
        }
        Tokens first = statements.get(0);
        if (Effect.of(first) != Effect.WRITE) {
            return false;
        }
        long ambiguous = keepsDuplicate(first) ? 1 : 0;
        boolean alwaysInserts = first.is(0, "insert", "replace") && ambiguous == 0 && !first.skipsDuplicates()
                && !first.contains("select");
        return of(write).anyMatch(count -> count > ambiguous || count == Statement.SUCCESS_NO_INFO && alwaysInserts);
    }

    /** For {@code ON DUPLICATE KEY UPDATE id = id} or a similar assignment of the key to itself, drivers count a duplicate like a new row. */
    private static boolean keepsDuplicate(Tokens sql) {
        return (sql.contains("duplicate", "key") || sql.contains("on", "conflict"))
                && SELF_ASSIGNMENTS
                        .matcher(IntStream.range(0, sql.size()).mapToObj(sql::name).collect(Collectors.joining(" ")))
                        .find();
    }
}

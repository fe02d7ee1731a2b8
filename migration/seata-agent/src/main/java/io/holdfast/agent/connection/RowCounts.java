package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.sql.Effect;
import io.holdfast.agent.sql.Tokens;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Reads the result of a driver's statement without consuming it. */
final class RowCounts {

    private static final List<String> AGGREGATES = Arrays.asList("sum", "count", "min", "max", "avg", "bit_and",
            "bit_or", "bit_xor", "bool_and", "bool_or", "every", "group_concat", "string_agg", "array_agg", "json_agg",
            "jsonb_agg", "json_arrayagg", "json_objectagg", "std", "stddev", "stddev_pop", "stddev_samp", "variance",
            "var_pop", "var_samp");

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

    /** Includes an unknown count. */
    static boolean fallShortOf(int expected, Call write) throws SQLException {
        return of(write).anyMatch(count -> count < expected);
    }

    /** For a write. The count of a routine or block does not tell whether it has changed a row. */
    static boolean areUnknown(List<Tokens> statements) {
        return statements.stream().anyMatch(sql -> Effect.of(sql) == Effect.WRITE
                && !sql.is(0, "insert", "update", "delete", "replace", "merge", "with"))
                || statements.stream().noneMatch(sql -> Effect.of(sql) == Effect.WRITE);
    }

    /** For a successful write with a known count. Of statements with semicolons, only the first counts. */
    static boolean indicateChange(Call write, List<Tokens> statements) throws SQLException {
        Tokens first = statements.get(0);
        if (Effect.of(first) != Effect.WRITE) {
            return false;
        }
        boolean alwaysInserts = first.is(0, "insert", "replace") && !first.skipsDuplicates()
                && !first.contains("select");
        return of(write).anyMatch(count -> count > 0 || count == Statement.SUCCESS_NO_INFO && alwaysInserts);
    }

    /** An aggregate has a result even without rows. */
    static boolean mayHaveMissed(Call query, Tokens sql) throws SQLException {
        return of(query).allMatch(count -> count == 0)
                || AGGREGATES.stream().anyMatch(name -> sql.contains(name, "("));
    }
}

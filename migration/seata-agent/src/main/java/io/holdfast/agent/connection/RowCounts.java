package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Reads the result of a driver's statement without consuming it. */
final class RowCounts {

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
}

package io.holdfast.agent.at;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** The number of rows that the driver has reported for a write. */
final class RowCount {

    final long atLeast;
    final boolean isExact;

    private RowCount(long atLeast, boolean isExact) {
        this.atLeast = atLeast;
        this.isExact = isExact;
    }

    /** @param result that of any {@code execute} method of the statement */
    static RowCount of(Object result, Statement statement) throws SQLException {
        if (result instanceof Integer) {
            return ofCounts((Integer) result);
        }
        if (result instanceof int[]) {
            return ofCounts((int[]) result);
        }
        if (Boolean.FALSE.equals(result)) {
            return ofCounts(statement.getUpdateCount());
        }
        // The rows of a RETURNING clause belong to the application, and counting would consume them.
        boolean hasRows = (result instanceof ResultSet ? (ResultSet) result : statement.getResultSet()).isBeforeFirst();
        return new RowCount(hasRows ? 1 : 0, !hasRows);
    }

    /** A driver that rewrites a batch reports {@link Statement#SUCCESS_NO_INFO}, which is negative. */
    private static RowCount ofCounts(int... counts) {
        long sum = 0;
        boolean isExact = true;
        for (int count : counts) {
            sum += Math.max(count, 0);
            isExact &= count >= 0;
        }
        return new RowCount(sum, isExact);
    }
}

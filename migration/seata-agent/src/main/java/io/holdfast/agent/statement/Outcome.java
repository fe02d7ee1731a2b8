package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.sql.MysqlConnection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What the driver and the client have reported for one attempt at a write. Confined to its thread. */
final class Outcome {

    final TargetTable table;
    final List<Map<Integer, Object>> parameterSets;
    final GeneratedKeys generatedKeys;
    /** One per parameter set, and negative if the driver does not know it. */
    int[] counts = {};
    Image before = Image.EMPTY;
    Image after = Image.EMPTY;

    private final Object executor;
    private boolean mayHaveWritten;

    Outcome(Object executor, TargetTable table, List<Map<Integer, Object>> parameterSets, GeneratedKeys generatedKeys) {
        this.table = table;
        this.generatedKeys = generatedKeys;
        this.executor = executor;
        this.parameterSets = parameterSets;
    }

    /** Wraps the callback that runs the statement. Its count must be read at once, because the client can reuse the statement for a query. */
    Object observe(Object callback) {
        Class<?> type = Seata.type("rm.datasource.exec.StatementCallback");
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (proxy, method, arguments) -> {
            // A failed batch keeps the writes of its other elements.
            mayHaveWritten = parameterSets.size() > 1;
            Object result;
            try {
                result = method.invoke(callback, arguments);
            } catch (InvocationTargetException e) {
                mayHaveWritten |= !isDatabaseError(e.getTargetException());
                throw e.getTargetException();
            }
            mayHaveWritten = true;
            counts = result instanceof int[] ? (int[]) result : new int[]{countOf(result, (Statement) arguments[0])};
            return result;
        });
    }

    /** The rows of PostgreSQL's {@code RETURNING} replace the count, and cannot be counted without consuming them. */
    private int countOf(@Nullable Object result, Statement statement) throws SQLException {
        if (result instanceof Integer) {
            return (Integer) result;
        }
        Object rows = Objects.equals(result, true) ? statement.getResultSet() : result;
        return table.isPostgres && rows instanceof ResultSet && !((ResultSet) rows).isBeforeFirst()
                ? 0
                : statement.getUpdateCount();
    }

    /** A driver can also throw after a successful write, as when it has expected rows. */
    private static boolean isDatabaseError(Throwable failure) {
        return failure instanceof SQLException && (((SQLException) failure).getErrorCode() > 0
                || Members.has(failure, "getServerErrorMessage")
                        && Members.call(failure, "getServerErrorMessage") != null);
    }

    boolean mayHaveWritten() {
        return mayHaveWritten;
    }

    /** Negative if unknown. */
    long total() {
        return IntStream.of(counts).anyMatch(count -> count < 0) ? -1 : IntStream.of(counts).asLongStream().sum();
    }

    List<String> key() {
        return table.primaryKey();
    }

    Image repeatBeforeImage() {
        return Image.of(Members.get(executor, "beforeImage"));
    }

    /** The drivers of MySQL and MariaDB can be set to count only changed rows. */
    boolean countsMatchedRows() throws SQLException {
        Object proxy = Members.get(statementProxy(), "getConnectionProxy");
        return table.isPostgres || MysqlConnection.of((Connection) Members.get(proxy, "getTargetConnection"))
                .filter(connection -> !connection.countsOnlyChangedRows()).isPresent();
    }

    private Object statementProxy() {
        return Objects.requireNonNull(Members.field(executor, "statementProxy"));
    }

    /** Whether the condition names the key of each written row, and the before image has it. */
    boolean hasEachAddressedRow(Condition condition) {
        List<String> key = key();
        Set<List<String>> recorded = before.keys(key);
        return condition.determines(key) && IntStream.range(0, counts.length).allMatch(i -> counts[i] == 0
                || counts[i] <= 1 && recorded
                        .contains(before.keyOf(key, column -> condition.valueOf(column, parameterSets.get(i)))));
    }

    /** How many values of the key the parameter sets that have written a row name. Two spellings of one value count twice. */
    long countWrittenValues(Condition condition, List<String> key) {
        return IntStream.range(0, counts.length).filter(i -> counts[i] > 0)
                .mapToObj(i -> key.stream().map(column -> condition.valueOf(column, parameterSets.get(i)))
                        .collect(Collectors.toList()))
                .distinct().count();
    }

    Unverifiable mismatch() {
        return new Unverifiable("the driver reports " + (total() < 0 ? "an unknown number of" : total())
                + " written rows, and the "
                + before.size()
                + " rows of the undo log may be others, because the client may not repeat this condition exactly. Lock the rows with SELECT ... FOR UPDATE first, and write them by primary key");
    }
}

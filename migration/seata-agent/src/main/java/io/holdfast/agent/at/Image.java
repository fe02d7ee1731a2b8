package io.holdfast.agent.at;

import io.holdfast.agent.client.Client;
import io.holdfast.agent.client.Member;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Interceptor;
import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Rows in the client's form, by primary key. */
final class Image {

    private static final String RECORDS = "rm.datasource.sql.struct.TableRecords";
    private static final String QUERY_METHOD = "buildTableRecords";
    private static final Member QUERY = Member.method(QUERY_METHOD, 3);
    private static final Member READ = Member.method("buildRecords", 2);
    private static final Member EMPTY = Member.method("empty", 1);
    private static final Member GET_ROWS = Member.method("getRows");
    private static final Member SET_ROWS = Member.method("setRows", List.class);
    private static final Member GET_FIELDS = Member.method("getFields");
    private static final Member GET_NAME = Member.method("getName");
    private static final Member GET_VALUE = Member.method("getValue");

    private final Table table;
    private final List<Column> primaryKey;
    private final Map<List<@Nullable Object>, Object> rows = new LinkedHashMap<>();

    Image(Table table) {
        this.table = table;
        primaryKey = table.primaryKey();
    }

    /** Intercepts the query for an image. Its arguments are the table's metadata, the SQL, and lists of parameters. */
    static Hook onQuery(Interceptor interceptor) {
        return Hook.on("rm.datasource.exec.BaseTransactionalExecutor",
                ElementMatchers.named(QUERY_METHOD).and(ElementMatchers.takesArguments(3)), interceptor);
    }

    /** Returns the client's {@code TableRecords}. */
    static Object read(Client client, Object tableMeta, ResultSet rows) {
        return READ.get(client.type(RECORDS), tableMeta, rows);
    }

    void addResultOf(Fragment query, Object executor) {
        addAll(QUERY.get(executor, table.meta, query.sql, new ArrayList<>(Collections.singleton(query.values))));
    }

    /** @param records the client's {@code TableRecords} */
    void addAll(Object records) {
        for (Object row : (List<?>) GET_ROWS.get(records)) {
            List<@Nullable Object> key = keyOf(row);
            key.replaceAll(value -> value instanceof byte[] ? ByteBuffer.wrap((byte[]) value) : value);
            rows.put(key, row);
        }
    }

    int size() {
        return rows.size();
    }

    /** Empty if it has no rows. */
    Stream<String> columnNames() {
        return rows.values().stream().limit(1).flatMap(row -> valuesOf(row).keySet().stream()).map(Object::toString);
    }

    /** The rows whose keys the other image lacks. */
    Image without(Image other) {
        return filter((key, row) -> !other.rows.containsKey(key));
    }

    /** The rows that the other image has with other values. */
    Image differingFrom(Image other) {
        return filter((key, row) -> {
            Object otherRow = other.rows.get(key);
            return otherRow != null
                    && !Arrays.deepEquals(valuesOf(row).values().toArray(), valuesOf(otherRow).values().toArray());
        });
    }

    /** For each row, the condition that selects it. */
    List<Fragment> conditions(Dialect dialect) {
        List<Fragment> conditions = new ArrayList<>();
        for (Object row : rows.values()) {
            Iterator<@Nullable Object> key = keyOf(row).iterator();
            conditions.add(Fragment.join("AND", primaryKey.stream()
                    .map(column -> column.isEqualTo(new Fragment("?", Collections.singletonList(key.next())), dialect))
                    .collect(Collectors.toList())));
        }
        return conditions;
    }

    /** Returns the client's {@code TableRecords}. */
    Object toRecords(Client client) throws ReflectiveOperationException {
        if (rows.isEmpty()) {
            return EMPTY.get(client.type(RECORDS), table.meta);
        }
        Object records = client.type(RECORDS).getConstructor(table.meta.getClass()).newInstance(table.meta);
        SET_ROWS.call(records, new ArrayList<>(rows.values()));
        return records;
    }

    private Image filter(BiPredicate<List<@Nullable Object>, Object> condition) {
        Image result = new Image(table);
        rows.forEach((key, row) -> {
            if (condition.test(key, row)) {
                result.rows.put(key, row);
            }
        });
        return result;
    }

    private List<@Nullable Object> keyOf(Object row) {
        Map<Object, @Nullable Object> values = valuesOf(row);
        List<@Nullable Object> key = new ArrayList<>();
        primaryKey.forEach(column -> key.add(values.get(column.name())));
        return key;
    }

    private static Map<Object, @Nullable Object> valuesOf(Object row) {
        Map<Object, @Nullable Object> values = new LinkedHashMap<>();
        for (Object field : (List<?>) GET_FIELDS.get(row)) {
            values.put(GET_NAME.get(field), GET_VALUE.call(field));
        }
        return values;
    }
}

package io.holdfast.spring;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ReflectionUtils;

/** The rows that a query has returned between the steps of a workflow, for check P17. For one thread. */
final class QueryResult {

    /** A larger result is not read again in each step. */
    static final int MAX_ROWS = 1_000;
    private static final String SCALAR = "the result";

    private final List<?> rows;
    private final List<Map<String, @Nullable Object>> original;

    /** @param fields those that the workflow may use */
    QueryResult(List<?> rows, Set<Field> fields) {
        this.rows = new ArrayList<>(rows);
        this.original = values(rows, fields);
    }

    /** What differs in the same query now. The order of rows does not count, nor a value that the workflow has changed in its own copy. */
    Optional<String> change(Supplier<List<?>> query, Set<Field> used) {
        List<Map<String, @Nullable Object>> stored = values(query.get(), used);
        if (stored.size() != rows.size()) {
            return Optional.of("the number of rows");
        }
        List<Map<String, @Nullable Object>> own = values(rows, used);
        return own.stream().flatMap(row -> row.keySet().stream()).distinct()
                .filter(name -> column(own, name).equals(column(original, name))
                        && !column(stored, name).equals(column(original, name)))
                .findFirst();
    }

    private static Map<Optional<Object>, Long> column(List<Map<String, @Nullable Object>> rows, String name) {
        return rows.stream().map(row -> Optional.ofNullable(row.get(name)))
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }

    private static List<Map<String, @Nullable Object>> values(List<?> rows, Set<Field> fields) {
        List<Map<String, @Nullable Object>> all = new ArrayList<>();
        for (Object row : rows) {
            Map<String, @Nullable Object> values = new HashMap<>();
            if (row == null || BeanUtils.isSimpleValueType(row.getClass())) {
                values.put(SCALAR, row);
            }
            for (Field field : fields) {
                if (BeanUtils.isSimpleValueType(field.getType()) && field.getDeclaringClass().isInstance(row)
                        && field.trySetAccessible()) {
                    values.put("the property " + field.getName(), ReflectionUtils.getField(field, row));
                }
            }
            all.add(values);
        }
        return all;
    }
}

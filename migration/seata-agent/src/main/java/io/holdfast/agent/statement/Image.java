package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Members;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rows that the client has recorded before or after a write. Immutable. */
final class Image {

    static final Image EMPTY = new Image(Collections.emptyList());

    private final List<Map<String, @Nullable Object>> rows;

    private Image(List<Map<String, @Nullable Object>> rows) {
        this.rows = rows;
    }

    static Image of(Object tableRecords) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (Object row : (List<?>) Members.get(tableRecords, "getRows")) {
            Map<String, @Nullable Object> values = new HashMap<>();
            for (Object field : (List<?>) Members.get(row, "getFields")) {
                values.put(SqlText.columnName((String) Members.get(field, "getName")), Members.call(field, "getValue"));
            }
            rows.add(values);
        }
        return new Image(rows);
    }

    int size() {
        return rows.size();
    }

    boolean hasColumns(Collection<String> columns) {
        return rows.isEmpty() || rows.get(0).keySet().containsAll(columns);
    }

    Set<List<String>> keys(List<String> columns) {
        return byKey(columns).keySet();
    }

    /** The other image has the same keys. */
    long countChangedRows(Image after, List<String> key) {
        Map<List<String>, Map<String, @Nullable Object>> others = after.byKey(key);
        return rows.stream().filter(row -> {
            Map<String, @Nullable Object> other = Objects.requireNonNull(others.get(keyOf(key, row::get)));
            return row.keySet().stream().anyMatch(column -> !Objects.deepEquals(row.get(column), other.get(column)));
        }).count();
    }

    /** Spells values as {@link #keys} does, so that the parameter "7" equals a stored 7. */
    List<String> keyOf(List<String> columns, Function<String, @Nullable Object> values) {
        return columns.stream()
                .map(column -> spell(values.apply(column), rows.isEmpty() ? null : rows.get(0).get(column)))
                .collect(Collectors.toList());
    }

    private Map<List<String>, Map<String, @Nullable Object>> byKey(List<String> columns) {
        Map<List<String>, Map<String, @Nullable Object>> indexed = new HashMap<>();
        rows.forEach(row -> indexed.put(keyOf(columns, row::get), row));
        return indexed;
    }

    private static String spell(@Nullable Object value, @Nullable Object stored) {
        String text = value instanceof byte[] ? Arrays.toString((byte[]) value) : String.valueOf(value);
        if (stored instanceof Number) {
            try {
                return new BigDecimal(text).stripTrailingZeros().toString();
            } catch (NumberFormatException e) {
                return text;
            }
        }
        return stored instanceof UUID ? text.toLowerCase(Locale.ROOT) : text;
    }
}

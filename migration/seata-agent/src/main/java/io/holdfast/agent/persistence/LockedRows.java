package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Members;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The primary keys that a locking read or a write has matched. Immutable. */
final class LockedRows {

    private final String table;
    private final List<Map<String, Object>> keys = new ArrayList<>();

    /** @param records the client's {@code TableRecords} */
    LockedRows(Object records) {
        table = plainName(Members.get(records, "getTableName"));
        for (Object row : (List<?>) Members.get(records, "getRows")) {
            Map<String, Object> key = new HashMap<>();
            for (Object field : (List<?>) Members.get(row, "getFields")) {
                addIfComparable(key, Members.get(field, "getName"), Members.call(field, "getValue"));
            }
            keys.add(key);
        }
    }

    /** A column whose Java values can differ for one row, such as a time, counts as equal. */
    boolean mayInclude(LoadedEntity entity) {
        if (entity.tables().map(LockedRows::plainName).noneMatch(table::equals)) {
            return false;
        }
        Map<String, Object> id = new HashMap<>();
        entity.key().forEach((column, value) -> addIfComparable(id, column, value));
        return keys.stream().anyMatch(key -> key.entrySet().stream()
                .allMatch(column -> mayEqual(column.getValue(), id.get(column.getKey()))));
    }

    private static boolean mayEqual(Object stored, @Nullable Object bound) {
        return !stored.getClass().isInstance(bound) || stored.equals(bound);
    }

    private static void addIfComparable(Map<String, Object> key, Object column, @Nullable Object value) {
        if (value instanceof Number) {
            key.put(plainName(column), new BigDecimal(value.toString()).stripTrailingZeros());
        } else if (value instanceof String || value instanceof UUID) {
            key.put(plainName(column), value.toString().trim().toLowerCase(Locale.ROOT));
        } else if (value instanceof byte[]) {
            key.put(plainName(column), ByteBuffer.wrap((byte[]) value));
        }
    }

    private static String plainName(Object identifier) {
        String name = identifier.toString().replace("`", "").replace("\"", "").toLowerCase(Locale.ROOT);
        return name.substring(name.lastIndexOf('.') + 1);
    }
}

package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The client's metadata of the table that an executor writes. */
final class Table {

    private static final Member CACHED_META = Member.field("tableMeta");
    private static final Member GET_META = Member.method("getTableMeta");
    private static final Member GET_COLUMNS = Member.method("getAllColumns");
    private static final Member GET_INDEXES = Member.method("getAllIndexes");
    private static final Member GET_PRIMARY_KEY = Member.method("getPrimaryKeyMap");
    private static final Member IS_NON_UNIQUE = Member.method("isNonUnique");
    private static final Member GET_INDEX_COLUMNS = Member.method("getValues");

    final Object meta;

    Table(Object executor) {
        // Even with cached metadata, the client's getter prints the table name, for which its parser loads a keyword file.
        Object cached = CACHED_META.call(executor);
        meta = cached == null ? GET_META.get(executor) : cached;
    }

    List<Column> columns() {
        return columnsOf(((Map<?, ?>) GET_COLUMNS.get(meta)).values());
    }

    List<Column> primaryKey() {
        return columnsOf(((Map<?, ?>) GET_PRIMARY_KEY.get(meta)).values());
    }

    /** Includes the primary key, and omits indexes on expressions. */
    List<List<Column>> uniqueKeys() {
        List<List<Column>> keys = new ArrayList<>();
        for (Object index : ((Map<?, ?>) GET_INDEXES.get(meta)).values()) {
            List<?> columns = (List<?>) GET_INDEX_COLUMNS.get(index);
            if (!(Boolean) IS_NON_UNIQUE.get(index) && !columns.contains(null)) {
                keys.add(columnsOf(columns));
            }
        }
        return keys;
    }

    boolean hasUniqueKeyIn(Set<String> names) {
        return uniqueKeys().stream().anyMatch(key -> key.stream().allMatch(column -> names.contains(column.name())));
    }

    private static List<Column> columnsOf(Collection<?> metas) {
        return metas.stream().map(Column::new).collect(Collectors.toList());
    }
}

package io.holdfast.seata.translation;

import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.seata.codec.ResourceIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The databases that clients reach under several addresses. */
public record DatabaseAliases(Map<String, List<String>> others) {

    public static final DatabaseAliases NONE = new DatabaseAliases(Map.of());

    private static final int MAX_NAMES = 16;

    /**
     * @param groups each has the addresses of one database, separated by spaces
     * @throws IllegalArgumentException if a group is invalid; the message contains no credentials
     */
    public static DatabaseAliases parse(List<String> groups) {
        Map<String, List<String>> others = new HashMap<>();
        for (String group : groups) {
            List<String> ids = Stream.of(group.strip().split("\\s+", -1)).map(ResourceIds::withoutCredentials).toList();
            if (ids.size() < 2 || ids.size() > MAX_NAMES || !ids.stream().allMatch(ResourceIds::isDatabase)
                    || ids.stream().anyMatch(id -> id.endsWith(","))) {
                throw new IllegalArgumentException("an entry is " + String.join(" ", ids) + "; allowed: 2 to "
                        + MAX_NAMES + " JDBC URLs or Go data source names, separated by spaces");
            }
            List<String> names = ids.stream().map(DatabaseAliases::nameOf).distinct().toList();
            for (String name : names) {
                if (others.put(name, names.stream().filter(other -> !other.equals(name)).toList()) != null) {
                    throw new IllegalArgumentException(name + " is in two entries; allowed: one entry per database");
                }
            }
        }
        return new DatabaseAliases(Map.copyOf(others));
    }

    /** Clients drop the parameters of a URL. */
    private static String nameOf(String storedId) {
        String name = ResourceIds.database(storedId);
        return name.contains("?") ? name.substring(0, name.indexOf('?')) : name;
    }

    /** A row conflicts under every name, so held locks stay effective when the configuration changes. */
    RowLocks locks(String storedId, List<Row> rows) {
        String name = nameOf(storedId);
        List<String> aliases = new ArrayList<>(others.getOrDefault(name, List.of()));
        // The open transactions of an earlier release hold their rows under this name.
        aliases.addFirst(RowLocks.ANY_DATABASE);
        return new RowLocks(name, aliases, rows);
    }
}

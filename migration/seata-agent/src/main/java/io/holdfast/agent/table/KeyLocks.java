package io.holdfast.agent.table;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Queries;
import io.holdfast.agent.sql.RecentVerdicts;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a global lock on each unique or referenced value that an AT statement adds or removes. The client locks only the text of primary keys, so a
 * constraint would accept a write because of an undecided one. Confined to its thread.
 */
public final class KeyLocks {
    private static final ThreadLocal<KeyLocks> CURRENT = new ThreadLocal<>();
    private static final RecentVerdicts<List<KeyConstraint>> CONSTRAINTS = new RecentVerdicts<>();

    private final Object proxy;
    private final Session session;
    private final String tableInSql;
    private final boolean isUpdate;
    private final List<KeyConstraint> constraints;
    /** For each image, triples of a row, one of its lock keys, and the exact values of that key. */
    private final IdentityHashMap<Object, Set<List<String>>> found = new IdentityHashMap<>();

    private KeyLocks(Object proxy, Session session, Object recognizer) throws SQLException {
        this.proxy = proxy;
        this.session = session;
        tableInSql = (String) Members.get(recognizer, "getTableName");
        isUpdate = Write.Kind.of(recognizer) == Write.Kind.UPDATE;
        constraints = new ArrayList<>(constraintsOf(session, tableInSql));
        constraints.removeIf(constraint -> Waiver.UNLOCKED_TABLES.lists(constraint.keyTable));
    }

    static @Nullable Completion enter(Object proxy, Object executor) throws SQLException {
        if (Waiver.UNLOCKED_TABLES.listsAll()) {
            return null;
        }
        Session session = Session.of(proxy);
        return Session.isSupported(session.dataSource)
                ? Scope.enter(CURRENT,
                        new KeyLocks(proxy, session, Objects.requireNonNull(Members.field(executor, "sqlRecognizer"))))
                : null;
    }

    /**
     * The lock key that a write takes if it adds or removes these values of a unique key. Empty if it takes only that of its row.
     *
     * @param values by the exact name of their column
     */
    public static Optional<String> keyOf(Object proxy, String tableInSql, Map<String, Object> values)
            throws SQLException {
        Session session = Session.of(proxy);
        for (KeyConstraint constraint : constraintsOf(session, tableInSql)) {
            if (constraint.isUniqueKeyOf(values.keySet())) {
                // The union gives each value the collation of its column.
                String row = "(select "
                        + values.keySet().stream().map(session.catalog::quote).collect(Collectors.joining(", "))
                        + " from " + tableInSql + " where 1 = 0 union all select "
                        + String.join(", ", Collections.nCopies(values.size(), "?")) + ") absent";
                Iterator<Optional<String>> results = evaluate(session, Collections.singletonList(constraint), row,
                        new ArrayList<>(values.values())).get(0);
                constraint.exactValues(results);
                return constraint.lockKey(results);
            }
        }
        return Optional.empty();
    }

    private static List<KeyConstraint> constraintsOf(Session session, String tableInSql) throws SQLException {
        return CONSTRAINTS.get(Arrays.asList(session.resourceId(), tableInSql),
                () -> KeyConstraint.allOf(session, Table.resolve(session.catalog, tableInSql)));
    }

    /** For each row of the source, the results of the constraints' expressions. */
    private static List<Iterator<Optional<String>>> evaluate(Session session, List<KeyConstraint> constraints,
            String source, List<?> parameters) throws SQLException {
        // The prefix distinguishes any text from a null.
        String prefixed = session.catalog.isPostgres() ? "'=' || %s" : "concat('=', %s)";
        String query = "select " + constraints.stream().flatMap(KeyConstraint::expressions)
                .map(sql -> String.format(prefixed, sql)).collect(Collectors.joining(", ")) + " from " + source;
        return Queries.rows(session.connection, query, parameters).stream()
                .map(row -> row.stream().map(text -> Optional.of(text).filter(each -> each.startsWith("="))).iterator())
                .collect(Collectors.toList());
    }

    /** The rows still have the values of the image, which can omit some of their columns. */
    static void read(Image image) throws SQLException {
        KeyLocks locks = CURRENT.get();
        if (locks != null && !locks.constraints.isEmpty()) {
            Set<List<String>> keys = new HashSet<>();
            for (List<Cell> row : image.rows()) {
                if (locks.mayAffect(row)) {
                    locks.collect(row.stream().filter(Cell::isKey).sorted(Comparator.comparing(Cell::column))
                            .collect(Collectors.toList()), keys);
                }
            }
            locks.found.put(image.records, keys);
        }
    }

    static @Nullable Completion onUndoItem(Call call) {
        KeyLocks locks = CURRENT.get();
        if (locks != null) {
            Set<List<String>> before = locks.found.getOrDefault(call.argument(0), Collections.emptySet());
            Set<List<String>> after = locks.found.getOrDefault(call.argument(1), Collections.emptySet());
            Stream.concat(before.stream(), after.stream()).filter(key -> before.contains(key) != after.contains(key))
                    .forEach(key -> Members.call(locks.proxy, "appendLockKey", key.get(1)));
        }
        return null;
    }

    private boolean mayAffect(List<Cell> row) {
        return !isUpdate || row.stream()
                .anyMatch(cell -> !cell.isKey() && constraints.stream().anyMatch(each -> each.mayUse(cell.column())));
    }

    private void collect(List<Cell> primaryKey, Set<List<String>> keys) throws SQLException {
        List<?> row = primaryKey.stream().map(Cell::value).collect(Collectors.toList());
        List<Iterator<Optional<String>>> rows = evaluate(session, constraints, tableInSql + " where "
                + primaryKey.stream().map(cell -> session.catalog.quote(cell.column()) + " = ?")
                        .collect(Collectors.joining(" and "))
                + " for update", row);
        if (rows.size() != 1) {
            throw new Refusal("a row of " + tableInSql
                    + " cannot be found by the key that the client has read; change the type of that key");
        }
        Iterator<Optional<String>> results = rows.get(0);
        for (KeyConstraint constraint : constraints) {
            String values = constraint.exactValues(results);
            constraint.lockKey(results).ifPresent(key -> keys.add(Arrays.asList(row.toString(), key, values)));
        }
    }
}

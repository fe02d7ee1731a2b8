package io.holdfast.agent.sql;

import io.holdfast.agent.cache.Recent;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The views, partitions, routines, triggers and cascades of one database, with the names that each uses. A partition uses its parent. Immutable. */
public final class StoredDefinitions {

    private static final RecentVerdicts<StoredDefinitions> KNOWN = new RecentVerdicts<>();
    private static final Recent<Boolean> USED_NAMES = new Recent<>();

    private final Map<List<Object>, List<Reference>> uses = new HashMap<>();

    private StoredDefinitions(Connection connection, Database database, boolean isPostgres) throws SQLException {
        for (String query : isPostgres ? DefinitionQueries.POSTGRES : DefinitionQueries.MYSQL) {
            for (List<String> row : Queries.rows(connection, query,
                    Collections.nCopies(isPostgres ? 0 : (int) query.chars().filter(each -> each == '?').count(),
                            database.name))) {
                uses.computeIfAbsent(Arrays.asList(Reference.Kind.valueOf(row.get(0)), row.get(1)),
                        key -> new ArrayList<>()).addAll(
                                usesOf(row.get(2),
                                        row.size() > 3 ? database.sibling(row.get(3)) : database, isPostgres));
            }
        }
        if (!isPostgres) {
            for (List<String> row : Queries.rows(connection, DefinitionQueries.MYSQL_REMOTE_TABLES,
                    Collections.singletonList(database.name))) {
                uses.put(Arrays.asList(Reference.Kind.TABLE, row.get(0)), Collections
                        .singletonList(new Reference(Reference.Kind.REMOTE_ROWS, database, row.get(0), Effect.NONE)));
            }
        }
    }

    /** What a name uses directly; empty for most. A definition is found at the first use of its name. */
    public static List<Reference> usedBy(Reference reference, Connection connection, boolean isPostgres)
            throws SQLException {
        List<String> key = keyOf(reference, connection);
        if (USED_NAMES.add(key + reference.subject(), true)) {
            KNOWN.forget(key);
        }
        return KNOWN.get(key, () -> new StoredDefinitions(connection, reference.database, isPostgres))
                .usedBy(reference);
    }

    /** Runs no query. Empty if the definitions of the database have never been read. */
    public static Optional<List<Reference>> lastUsedBy(Reference reference, Connection connection) throws SQLException {
        return KNOWN.latest(keyOf(reference, connection)).map(definitions -> definitions.usedBy(reference));
    }

    private static List<String> keyOf(Reference reference, Connection connection) throws SQLException {
        return Arrays.asList(connection.getMetaData().getURL(), reference.database.name);
    }

    private List<Reference> usedBy(Reference reference) {
        List<Reference> used = new ArrayList<>();
        definitionOf(reference.kind, reference.name).forEach(each -> used.add(each.through(reference)));
        if (reference.isEvent()) {
            definitionOf(Reference.Kind.TABLE, reference.subject()).stream()
                    .filter(base -> base.kind == Reference.Kind.TABLE)
                    .forEach(base -> used.add(reference.on(base)));
        }
        return used;
    }

    private List<Reference> definitionOf(Reference.Kind kind, String name) {
        return uses.getOrDefault(Arrays.asList(kind, name), Collections.emptyList());
    }

    /** Whether a statement uses tables that {@link Reference#in} does not find. */
    public static boolean areHiddenBy(Tokens sql) {
        return sql.is(0, "do", "execute", "refresh") || sql.hasEscapedName();
    }

    public static List<Reference> hiddenBy(Tokens sql, Database database) {
        if (sql.is(0, "execute") || sql.hasEscapedName()) {
            return usesOf("", database, sql.isPostgres);
        }
        if (sql.is(0, "refresh")) {
            return sql.contains("no", "data")
                    ? Collections.emptyList()
                    : Collections.singletonList(
                            Reference.toTable(database, sql.name(sql.size() - (sql.contains("with", "data") ? 3 : 1)),
                                    Effect.NONE));
        }
        return sql.block().isEmpty() ? Collections.emptyList() : usesOf(sql.block(), database, true);
    }

    /** The table, and those whose rows it shares as a view or partition. */
    public static List<Reference> withBaseTables(Reference table, Connection connection, boolean isPostgres)
            throws SQLException {
        return follow(Collections.singletonList(table), used -> used.kind == Reference.Kind.TABLE, connection,
                isPostgres);
    }

    /** Their subjects are the tables that a write can change, also through views, triggers and routines. */
    public static List<Reference> targetsOf(Tokens write, Connection connection) throws SQLException {
        return targetsOf(Reference.in(write, Database.of(connection), Effect.WRITE), connection, write.isPostgres);
    }

    /** Likewise, for the references of any statements. */
    public static List<Reference> targetsOf(List<Reference> references, Connection connection, boolean isPostgres)
            throws SQLException {
        List<Reference> targets = follow(references, used -> used.isEvent() || used.kind == Reference.Kind.ROUTINE,
                connection, isPostgres);
        targets.removeIf(target -> !target.isEvent());
        return targets;
    }

    /** The names of the tables that a statement uses through views, triggers and routines, except for the targets of their insertions. */
    public static Set<String> tablesBehind(Tokens sql, Connection connection) throws SQLException {
        List<Reference> named = Reference.in(sql, Database.of(connection), Effect.of(sql));
        List<Reference> reached = follow(named, used -> true, connection, sql.isPostgres);
        reached.removeAll(named);
        return reached.stream()
                .filter(used -> used.kind == Reference.Kind.TABLE
                        && !reached.contains(used.as(Reference.Kind.INSERTION, used.name)))
                .map(used -> used.name).collect(Collectors.toSet());
    }

    private static List<Reference> follow(List<Reference> start, Predicate<Reference> isFollowed, Connection connection,
            boolean isPostgres) throws SQLException {
        List<Reference> found = start.stream().filter(isFollowed).distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        for (int i = 0; i < found.size(); i++) {
            for (Reference used : usedBy(found.get(i), connection, isPostgres)) {
                if (isFollowed.test(used) && !found.contains(used)) {
                    found.add(used);
                }
            }
        }
        return found;
    }

    private static List<Reference> usesOf(String definition, Database database, boolean isPostgres) {
        // Any expression of PL/pgSQL is a query without its keyword.
        List<Tokens> statements = Tokens
                .split(isPostgres ? "select " + definition.replace(";", "; select ") : definition, isPostgres);
        List<Reference> references = new ArrayList<>();
        if (definition.isEmpty() || statements.stream().anyMatch(sql -> buildsSql(sql) || sql.hasEscapedName())) {
            references.add(new Reference(Reference.Kind.UNKNOWN_TABLES, database, "", Effect.NONE));
        }
        for (Tokens sql : statements) {
            references.addAll(Reference.in(sql, database, sql.hasWriteKeyword() ? Effect.WRITE : Effect.NONE));
        }
        return references;
    }

    /** The definition of a trigger and a grant have the same word. */
    private static boolean buildsSql(Tokens sql) {
        return sql.contains("execute") && !sql.contains("execute", "function") && !sql.contains("execute", "procedure")
                && !sql.contains("execute", "on");
    }
}

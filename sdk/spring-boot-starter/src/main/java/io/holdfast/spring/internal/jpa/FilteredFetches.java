package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.CollectionType;

/** Remembers the fetch joins with a condition, after which a session has only some elements of a collection. Thread-safe. */
public final class FilteredFetches {

    private static final WeakIdentityMap<Set<String>> TABLES_OF_SESSION = new WeakIdentityMap<>();
    /** A table and its alias, as Hibernate writes them. */
    private static final Pattern JOIN = Pattern.compile(" join \\(*+(\\S++) (\\w++)");

    private FilteredFetches() {
    }

    public static void beforeStatement(String sql) {
        List<String> tables = filteredTablesOf(sql);
        if (!tables.isEmpty()) {
            OpenSessions.ofThread().forEach(session -> TABLES_OF_SESSION.put(session,
                    Stream.concat(tablesOf(session).stream(), tables.stream()).collect(Collectors.toSet())));
        }
    }

    private static Set<String> tablesOf(SharedSessionContractImplementor session) {
        return Objects.requireNonNullElse(TABLES_OF_SESSION.get(session), Set.of());
    }

    private static List<String> filteredTablesOf(String sql) {
        int firstJoin = sql.indexOf(" join ");
        int where = firstJoin < 0 ? -1 : sql.indexOf(" where ", firstJoin);
        if (where < 0) {
            return List.of();
        }
        int order = sql.lastIndexOf(" order by ");
        String condition = sql.substring(where, order > where ? order : sql.length());
        List<MatchResult> joins = JOIN.matcher(sql).results().toList();
        return joins.stream().anyMatch(join -> condition.contains(join.group(2) + "."))
                ? joins.stream().filter(join -> sql.lastIndexOf(join.group(2) + ".", firstJoin) >= 0)
                        .map(join -> SqlText.tableName(join.group(1))).toList()
                : List.of();
    }

    /** Whether the session may have loaded only some elements of such a collection. */
    static boolean mayBePartial(CollectionType type, SharedSessionContractImplementor session) {
        CollectionPersister persister = session.getFactory().getMappingMetamodel()
                .getCollectionDescriptor(type.getRole());
        return persister.isAffectedByEnabledFilters(session)
                || Stream.of(persister.getCollectionSpaces()).map(SqlText::tableName)
                        .anyMatch(tablesOf(session)::contains);
    }

}

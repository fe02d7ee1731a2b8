package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;

/** What the statements of a session tell about its entities. Belongs to that session. */
public final class SessionStatements {

    private static final WeakIdentityMap<SessionStatements> OF_SESSION = new WeakIdentityMap<>();
    private static final SessionStatements NONE = new SessionStatements();
    /** A table and its alias, as Hibernate writes them. */
    private static final Pattern JOIN = Pattern.compile(" join \\(*+(\\S++) (\\w++)");
    /** Statements with literals have arbitrarily many. */
    private static final int MAX_WORDS = 10_000;

    /** The tables of fetch joins with a condition. */
    private final Set<String> filtered = new HashSet<>();
    private final Set<String> wordsOfUpdates = new HashSet<>();

    private SessionStatements() {
    }

    static SessionStatements of(SharedSessionContractImplementor session) {
        SessionStatements known = OF_SESSION.get(session);
        return known == null ? NONE : known;
    }

    /** @param isOfTry whether it belongs to a Try in the transaction of its caller */
    public static void before(String sql, boolean isOfTry) {
        List<String> tables = filteredTablesOf(sql);
        boolean updates = !isOfTry && sql.stripLeading().regionMatches(true, 0, "update", 0, "update".length());
        if (tables.isEmpty() && !updates) {
            return;
        }
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            if (!session.getPersistenceContextInternal().isFlushing()) {
                if (OF_SESSION.get(session) == null) {
                    OF_SESSION.put(session, new SessionStatements());
                }
                SessionStatements known = of(session);
                known.filtered.addAll(tables);
                if (updates && known.wordsOfUpdates.size() < MAX_WORDS) {
                    known.wordsOfUpdates.addAll(SqlText.words(sql));
                }
            }
        }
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
    boolean mayBePartial(CollectionType type, SharedSessionContractImplementor session) {
        CollectionPersister persister = session.getFactory().getMappingMetamodel()
                .getCollectionDescriptor(type.getRole());
        return persister.isAffectedByEnabledFilters(session)
                || Stream.of(persister.getCollectionSpaces()).map(SqlText::tableName).anyMatch(filtered::contains);
    }

    /** Whether an update query of the application may have set an attribute. */
    boolean mayHaveUpdated(EntityPersister persister, int attribute) {
        return ReachableTypes.isNamed(persister, attribute, wordsOfUpdates);
    }
}

package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.analysis.Supertypes;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.persistence.SecondaryTable;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.dialect.PostgreSQLDialect;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.jpa.SpecHints;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.resource.jdbc.spi.PhysicalConnectionHandlingMode;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Loads the rows of entities in a second session on the connection of their own. Hibernate's snapshot of a row omits embedded values. */
public final class StoredCopies implements AutoCloseable {

    /** The values of each copy before its callbacks and accessors have seen them. */
    private static final WeakIdentityMap<WeakReference<Object[]>> ROWS = new WeakIdentityMap<>();
    private static final Set<Object> WITHOUT_CALLBACKS = ConcurrentHashMap.newKeySet();

    private final Session copies;
    /** Whether this has begun a transaction on the connection. */
    private final boolean endsTransaction;

    public StoredCopies(SharedSessionContractImplementor session) {
        copies = ((Session) session).sessionWithOptions().connection().openSession();
        copies.setCacheMode(CacheMode.IGNORE);
        copies.setHibernateFlushMode(FlushMode.MANUAL);
        // PostgreSQL reads a large object only in a transaction.
        endsTransaction = !session.isTransactionInProgress() && hasLargeObjects(session)
                && copies.doReturningWork(connection -> {
                    boolean commitsAtOnce = connection.getAutoCommit();
                    connection.setAutoCommit(false);
                    return commitsAtOnce;
                });
    }

    /** For a comparison alone, which must not repeat the effects of {@code @PostLoad} methods. */
    public static StoredCopies withoutCallbacks(SharedSessionContractImplementor session) {
        StoredCopies stored = new StoredCopies(session);
        WITHOUT_CALLBACKS.add(stored.copies);
        return stored;
    }

    /** Called before the starter adds its other listeners. */
    public static void watch(EventListenerRegistry events) {
        List<PostLoadEventListener> usual = new ArrayList<>();
        events.getEventListenerGroup(EventType.POST_LOAD).fireEventOnEachListener(usual,
                (listener, all) -> all.add(listener));
        events.getEventListenerGroup(EventType.POST_LOAD).clearListeners();
        events.appendListeners(EventType.POST_LOAD, event -> {
            if (event.getSession() == null || !WITHOUT_CALLBACKS.contains(event.getSession())) {
                usual.forEach(listener -> listener.onPostLoad(event));
            }
        });
    }

    /** The attributes of a copy in the form of a loaded state, while its session is open. */
    static Object[] rowOf(Object copy, EntityPersister persister) {
        WeakReference<Object[]> known = ROWS.get(copy);
        Object[] row = known == null ? null : known.get();
        return row == null ? persister.getValues(copy) : row;
    }

    private @Nullable Object noted(@Nullable Object found) {
        Object copy = Hibernate.unproxy(found);
        EntityEntry entry = copy == null
                ? null
                : ((SharedSessionContractImplementor) copies).getPersistenceContextInternal().getEntry(copy);
        if (copy != null && entry != null) {
            ROWS.put(copy, new WeakReference<>(entry.getLoadedState()));
        }
        return copy;
    }

    private static boolean hasLargeObjects(SharedSessionContractImplementor session) {
        return session.getJdbcServices().getDialect() instanceof PostgreSQLDialect
                && session.getJdbcCoordinator().getLogicalConnection()
                        .getConnectionHandlingMode() == PhysicalConnectionHandlingMode.DELAYED_ACQUISITION_AND_HOLD
                && StaleEntities.loadedBy(session).values().stream().map(EntityEntry::getPersister).distinct()
                        .flatMap(persister -> Stream.of(persister.getPropertyTypes()))
                        .anyMatch(StoredCopies::isLargeObject);
    }

    private static boolean isLargeObject(Type type) {
        return type instanceof BasicType<?> basic && basic.getJdbcType().isLob()
                || type instanceof CompositeType embedded
                        && Stream.of(embedded.getSubtypes()).anyMatch(StoredCopies::isLargeObject);
    }

    /** Loads the copies of many entities with few queries. */
    void preload(List<EntityEntry> entries) {
        entries.stream().filter(EntityEntry::isExistsInDatabase)
                .collect(Collectors.groupingBy(EntityEntry::getEntityName,
                        Collectors.mapping(EntityEntry::getId, Collectors.toList())))
                .forEach((entity, ids) -> {
                    if (ids.size() > 1) {
                        copies.byMultipleIds(entity).multiLoad(ids);
                    }
                });
    }

    /** Null if the row is deleted. */
    public @Nullable Object of(EntityEntry entry) {
        return noted(copies.find(entry.getPersister().getMappedClass(), entry.getId()));
    }

    /** As {@link #of}, with a lock. Unlike a plain query, it sees what has committed since the snapshot of an InnoDB transaction. */
    public @Nullable Object latestOf(EntityEntry entry) {
        return locked(entry.getPersister().getMappedClass(), entry.getId(),
                entry.getLockMode() == LockMode.PESSIMISTIC_READ
                        ? LockModeType.PESSIMISTIC_READ
                        : LockModeType.PESSIMISTIC_WRITE);
    }

    @Nullable
    Object locked(Class<?> type, Object id, LockModeType lock) {
        if (cannotLockAllTables(type)) {
            List<?> found = ((EntityManager) copies)
                    .createQuery("select id(e) from " + type.getName() + " e where id(e) = :id").setParameter("id", id)
                    .setLockMode(lock).getResultList();
            return found.isEmpty() ? null : noted(copies.find(type, id));
        }
        // A join for an eager association would lock that row too.
        return noted(copies.find(type, id, lock,
                Map.of(SpecHints.HINT_SPEC_FETCH_GRAPH, ((EntityManager) copies).createEntityGraph(type))));
    }

    /** PostgreSQL cannot lock an outer join, and Hibernate's separate lock fails if the optional row is absent. */
    private boolean cannotLockAllTables(Class<?> type) {
        return ((SharedSessionContractImplementor) copies).getJdbcServices().getDialect() instanceof PostgreSQLDialect
                && Supertypes.of(type).anyMatch(level -> level.getAnnotationsByType(SecondaryTable.class).length > 0);
    }

    @Override
    public void close() {
        WITHOUT_CALLBACKS.remove(copies);
        try (copies) {
            if (endsTransaction) {
                copies.doWork(connection -> {
                    connection.rollback();
                    connection.setAutoCommit(true);
                });
            }
        }
    }
}

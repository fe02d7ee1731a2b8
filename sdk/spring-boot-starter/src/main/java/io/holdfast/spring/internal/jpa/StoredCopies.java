package io.holdfast.spring.internal.jpa;

import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.jpa.SpecHints;
import org.jspecify.annotations.Nullable;

/** Loads the rows of entities in a second session on the connection of their own. Hibernate's snapshot of a row omits embedded values. */
public final class StoredCopies implements AutoCloseable {

    private final Session copies;

    public StoredCopies(SharedSessionContractImplementor session) {
        copies = ((Session) session).sessionWithOptions().connection().openSession();
        copies.setCacheMode(CacheMode.IGNORE);
        copies.setHibernateFlushMode(FlushMode.MANUAL);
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
        return Hibernate.unproxy(copies.find(entry.getPersister().getMappedClass(), entry.getId()));
    }

    /** As {@link #of}, with a lock. Unlike a plain query, it sees what has committed since the snapshot of an InnoDB transaction. */
    public @Nullable Object latestOf(EntityEntry entry) {
        Class<?> type = entry.getPersister().getMappedClass();
        // A join for an eager association would lock that row too.
        return Hibernate.unproxy(copies.find(type, entry.getId(),
                entry.getLockMode() == LockMode.PESSIMISTIC_READ
                        ? LockModeType.PESSIMISTIC_READ
                        : LockModeType.PESSIMISTIC_WRITE,
                Map.of(SpecHints.HINT_SPEC_FETCH_GRAPH, ((EntityManager) copies).createEntityGraph(type))));
    }

    @Override
    public void close() {
        copies.close();
    }
}

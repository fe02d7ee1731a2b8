package io.holdfast.spring.internal.jpa;

import jakarta.persistence.LockModeType;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** Loads the rows of entities in a second session on the connection of their own. Hibernate's snapshot of a row omits embedded values. */
public final class StoredCopies implements AutoCloseable {

    private final Session copies;

    public StoredCopies(SharedSessionContractImplementor session) {
        copies = ((Session) session).sessionWithOptions().connection().openSession();
        copies.setCacheMode(CacheMode.IGNORE);
        copies.setHibernateFlushMode(FlushMode.MANUAL);
    }

    /** Null if the row is deleted. */
    public @Nullable Object of(EntityEntry entry) {
        return Hibernate.unproxy(copies.find(entry.getPersister().getMappedClass(), entry.getId()));
    }

    /** As {@link #of}, with a lock. Unlike a plain query, it sees what has committed since the snapshot of an InnoDB transaction. */
    public @Nullable Object latestOf(EntityEntry entry) {
        return Hibernate.unproxy(copies.find(entry.getPersister().getMappedClass(), entry.getId(),
                entry.getLockMode() == LockMode.PESSIMISTIC_READ
                        ? LockModeType.PESSIMISTIC_READ
                        : LockModeType.PESSIMISTIC_WRITE));
    }

    @Override
    public void close() {
        copies.close();
    }
}

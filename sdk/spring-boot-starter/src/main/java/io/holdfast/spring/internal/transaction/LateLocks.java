package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jpa.EntityState;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.jpa.StoredCopies;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.FlushEntityEventListener;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Fails an operation that has locked a stale entity. The transaction of a fence gives all calls of an operation one session, and Hibernate
 * answers a locking query with the entity that an earlier query has loaded. It compares only a {@code @Version}, which an update query may not increment.
 */
public final class LateLocks implements FlushEntityEventListener {

    private static final Set<LockMode> LOCKS = Set.of(LockMode.PESSIMISTIC_READ, LockMode.PESSIMISTIC_WRITE,
            LockMode.UPGRADE_NOWAIT, LockMode.UPGRADE_SKIPLOCKED);

    /** The entities of a transaction that were loaded under their lock, or compared since. */
    private static final class Current implements TransactionSynchronization {
        private final Set<Object> entities = Collections.newSetFromMap(new IdentityHashMap<>());
    }

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.FLUSH_ENTITY, new LateLocks());
    }

    public static void onLoad(Object entity, SharedSessionContractImplementor session) {
        if (VerifiedTransactions.isRunning() && session.isEventSource()
                && isLocked(session.getPersistenceContextInternal().getEntry(entity))) {
            current().add(entity);
        }
    }

    @Override
    public void onFlushEntity(FlushEntityEvent event) {
        check(event.getEntity(), event.getEntityEntry(), event.getSession());
    }

    /** For an operation that ends without a flush. */
    static void checkSessions() {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
                    .forEach(one -> check(one.getKey(), one.getValue(), session));
        }
    }

    private static void check(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        if (VerifiedTransactions.isRunning() && isLocked(entry) && EntityState.isLoaded(entry)
                && !LocalTry.isLockedByCaller(entity) && current().add(entity)) {
            requireCurrent(entry, session);
        }
    }

    private static boolean isLocked(@Nullable EntityEntry entry) {
        return entry != null && LOCKS.contains(entry.getLockMode())
                && TransactionSynchronizationManager.isSynchronizationActive();
    }

    private static Set<Object> current() {
        for (TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations()) {
            if (callback instanceof Current current) {
                return current.entities;
            }
        }
        Current current = new Current();
        TransactionSynchronizationManager.registerSynchronization(current);
        return current.entities;
    }

    private static void requireCurrent(EntityEntry entry, SharedSessionContractImplementor session) {
        try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
            Optional.ofNullable(LocalTry.isJoining() ? copies.latestOf(entry) : copies.of(entry))
                    .flatMap(copy -> EntityState.outdatedAttribute(entry, copy, session))
                    .ifPresent(attribute -> {
                        throw new OptimisticLockingFailureException("the operation loaded " + entry.getEntityName()
                                + " " + entry.getId() + " before locking it, and " + attribute
                                + " has changed in between. A locking query does not reload an entity: take the lock"
                                + " in the first query, or refresh the entity with the lock"
                                + (LocalTry.isJoining()
                                        ? ". If its caller has loaded it, take the lock there"
                                        : ""));
                    });
        }
    }
}

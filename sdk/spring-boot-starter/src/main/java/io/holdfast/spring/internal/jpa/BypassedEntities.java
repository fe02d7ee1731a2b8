package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.ClientRuntime;
import java.util.Collections;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import java.util.stream.Stream;
import io.holdfast.client.internal.caller.LocalTransaction;
import org.hibernate.event.service.spi.EventListenerRegistry;
import java.util.IdentityHashMap;
import org.hibernate.engine.spi.EntityEntry;
import org.springframework.dao.OptimisticLockingFailureException;
import java.util.Set;
import java.util.Optional;
import org.hibernate.event.spi.LoadEventListener;
import org.jspecify.annotations.Nullable;
import org.hibernate.event.spi.EventType;
import java.util.function.Predicate;
/**
 * The entities of a caller's transaction whose tables a local Try has updated with SQL. Saving a stale one would erase the reservation.
 * Refreshing it instead would hide concurrent changes from the caller's optimistic locks, so its use is refused. For one thread.
 */
public final class BypassedEntities {

    private static final ThreadLocal<@Nullable Set<Object>> OF_THREAD = new ThreadLocal<>();

    private BypassedEntities() {
    }

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.FLUSH_ENTITY, event -> {
            Set<Object> suspects = OF_THREAD.get();
            if (suspects != null && suspects.contains(event.getEntity()) && EntityState.isLoaded(event.getEntityEntry())
                    && EntityState.isChanged(event.getEntity(), event.getEntityEntry(), event.getSession())) {
                requireCurrent(suspects, event.getEntity(), event.getSession());
            }
        });
        events.appendListeners(EventType.LOAD, (event, type) -> {
            Set<Object> suspects = OF_THREAD.get();
            if (suspects != null && LoadEventListener.GET.equals(type) && ClientRuntime.operation() != null && event.getResult() != null) {
                requireCurrent(suspects, Hibernate.unproxy(event.getResult()), event.getSession());
            }
        });
    }

    /** Called before a Try updates rows in the transaction of its caller. */
    public static void beforeUpdate(Predicate<String> isWrittenTable, LocalTransaction caller) {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            if (!session.getPersistenceContextInternal().isFlushing()) {
                StaleEntities.loadedBy(session).forEach((entity, entry) -> {
                    if (Stream.of(entry.getPersister().getPropertySpaces()).anyMatch(isWrittenTable)) {
                        suspectsOf(caller).add(entity);
                    }
                });
            }
        }
    }

    private static Set<Object> suspectsOf(LocalTransaction caller) {
        Set<Object> suspects = OF_THREAD.get();
        if (suspects == null) {
            suspects = Collections.newSetFromMap(new IdentityHashMap<>());
            OF_THREAD.set(suspects);
            caller.enlist(ending -> OF_THREAD.remove());
        }
        return suspects;
    }

    private static void requireCurrent(Set<Object> suspects, Object entity, SharedSessionContractImplementor session) {
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
        if (entry == null || !EntityState.isLoaded(entry) || !suspects.remove(entity)) {
            return;
        }
        try (StoredCopies copies = new StoredCopies(session)) {
            Optional.ofNullable(copies.of(entry)).flatMap(copy -> EntityState.staleAttribute(entry, copy, session)).ifPresent(attribute -> {
                throw new OptimisticLockingFailureException(entry.getEntityName() + " " + entry.getId() + " was loaded before a Try"
                        + " updated its table with a query, and " + attribute + " has changed since. The Try shares the session of"
                        + " its @Transactional caller: refresh the entity after the update, or let the Try change the entity instead");
            });
        }
    }
}

package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.LocalTransaction;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;

/**
 * The entities of a caller's transaction whose rows a branch may have updated. Saving a stale one would erase that update.
 * Refreshing it instead would hide concurrent changes from the caller's optimistic locks, so its use is refused. For one thread.
 */
public final class BypassedEntities {

    private static final ThreadLocal<@Nullable Map<Object, EntityEntry>> OF_THREAD = new ThreadLocal<>();

    private BypassedEntities() {
    }

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.FLUSH_ENTITY, event -> {
            Map<Object, EntityEntry> suspects = OF_THREAD.get();
            if (suspects != null && suspects.containsKey(event.getEntity())
                    && EntityState.isLoaded(event.getEntityEntry())
                    && EntityState.updatesRow(event.getEntity(), event.getEntityEntry(), event.getSession())
                    && !updatesOnlyCurrentColumns(event.getEntity(), event.getEntityEntry(), event.getSession())) {
                requireCurrent(suspects, event.getEntity(), event.getSession());
            }
        });
        events.prependListeners(EventType.MERGE, new MergeEventListener() {
            @Override
            public void onMerge(MergeEvent event) {
                Map<Object, EntityEntry> suspects = OF_THREAD.get();
                Object original = event.getOriginal();
                if (suspects != null && Hibernate.isInitialized(original) && event.getSession()
                        .getPersistenceContextInternal().getEntry(Hibernate.unproxy(original)) == null) {
                    requireCurrent(suspects, Hibernate.unproxy(original), event.getSession());
                }
            }

            @Override
            public void onMerge(MergeEvent event, MergeContext cascading) {
                onMerge(event);
            }
        });
    }

    /** Called when a branch updates or locks rows without these entities. */
    public static void beforeUpdate(Predicate<String> isWrittenTable, boolean onlyLocks, LocalTransaction caller) {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            if (!session.getPersistenceContextInternal().isFlushing()) {
                StaleEntities.loadedBy(session).forEach((entity, entry) -> {
                    // Nobody else can have changed a row that this transaction has written.
                    if (!(onlyLocks && entry.getLockMode() == LockMode.WRITE)
                            && Stream.of(entry.getPersister().getPropertySpaces()).anyMatch(isWrittenTable)) {
                        suspectsOf(caller).put(entity, entry);
                    }
                });
            }
        }
    }

    private static boolean updatesOnlyCurrentColumns(Object entity, EntityEntry entry,
            SharedSessionContractImplementor session) {
        if (!entity.getClass().isAnnotationPresent(DynamicUpdate.class)) {
            return false;
        }
        try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
            Object copy = copies.latestOf(entry);
            return copy != null && EntityState.changedHere(entity, entry, session).stream()
                    .noneMatch(i -> EntityState.isStale(entry, i, StoredCopies.rowOf(copy, entry.getPersister()),
                            session));
        }
    }

    private static Map<Object, EntityEntry> suspectsOf(LocalTransaction caller) {
        Map<Object, EntityEntry> suspects = OF_THREAD.get();
        if (suspects == null) {
            suspects = new IdentityHashMap<>();
            OF_THREAD.set(suspects);
            caller.enlist(ending -> OF_THREAD.remove());
        }
        return suspects;
    }

    private static void requireCurrent(Map<Object, EntityEntry> suspects, Object entity,
            SharedSessionContractImplementor session) {
        EntityEntry noted = suspects.remove(entity);
        if (noted == null) {
            return;
        }
        // A refresh replaces the entry, and a detached entity has none.
        EntityEntry entry = Objects.requireNonNullElse(session.getPersistenceContextInternal().getEntry(entity), noted);
        try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
            Optional.ofNullable(copies.latestOf(entry))
                    .flatMap(copy -> EntityState.staleAttribute(entry, copy, session)).ifPresent(attribute -> {
                        throw new OptimisticLockingFailureException(entry.getEntityName() + " " + entry.getId()
                                + " was loaded before rows of its table were updated or locked without it, and "
                                + attribute
                                + " has changed since."
                                + " Refresh the entity first. A Try in the transaction of its caller can also change the entity instead of using an update query."
                                + " If it locks the row, use @Transactional(isolation = Isolation.READ_COMMITTED) on the caller");
                    });
        }
    }
}

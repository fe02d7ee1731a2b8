package io.holdfast.spring.internal.jpa;

import io.holdfast.api.Operation;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.jdbc.SqlText;
import jakarta.persistence.EntityManager;
import jakarta.persistence.OptimisticLockException;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.SessionEventListener;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Protects the writes of branches from a session that could not be reloaded after them, for example because their Confirms are still running,
 * and from the sessions of other operations.
 * Before such a session updates a row, it locks the row and fails if that has changed, as a version would make it. Thread-safe.
 */
public final class RacingEntities {

    private static final Map<SharedSessionContractImplementor, Guard> GUARDS = new ConcurrentHashMap<>();

    /** By session, the words of the update queries of its operation, without their conditions. */
    private static final WeakIdentityMap<Set<String>> OWN_UPDATES = new WeakIdentityMap<>();
    private static final Pattern CONDITION = Pattern.compile("(?i)\\bwhere\\b");
    private static final ThreadLocal<Boolean> IS_COMPARING = ThreadLocal.withInitial(() -> false);
    /** Each update costs a query, which would make a bulk operation exceed its timeout. */
    private static final int MAX_ENTITIES_OF_OPERATION = 500;

    /** Belongs to its session, and ends with it. */
    private static final class Guard implements SessionEventListener {

        private static final long serialVersionUID = 1L;
        /** A batch job clears its session to limit its memory. */
        private static final int MAX_ENTRIES = 10_000;

        private final transient SharedSessionContractImplementor session;
        /** What the session has loaded. A rollback detaches these entities, and the request may still save them. */
        private final transient Map<Object, EntityEntry> entries;

        Guard(SharedSessionContractImplementor session) {
            this.session = session;
            entries = new IdentityHashMap<>(StaleEntities.loadedBy(session));
            session.getEventListenerManager().addListener(this);
        }

        void loaded(Object entity) {
            EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
            if (entry != null && (entries.size() < MAX_ENTRIES || entries.containsKey(entity))) {
                entries.put(entity, entry);
            }
        }

        void beforeMerge(Object entity) {
            EntityEntry entry = entries.get(entity);
            if (entry != null && entry.getLoadedState() != null && session.isTransactionInProgress()
                    && session.getPersistenceContextInternal().getEntry(entity) == null) {
                requireCurrent(entry, session);
                entries.remove(entity);
            }
        }

        @Override
        public void end() {
            GUARDS.remove(session);
        }
    }

    private RacingEntities() {
    }

    /** @param guardsOperations whether the sessions of operations are guarded too */
    public static void watch(EventListenerRegistry events, boolean guardsOperations) {
        events.prependListeners(EventType.FLUSH_ENTITY, event -> {
            SharedSessionContractImplementor session = event.getSession();
            if ((GUARDS.containsKey(session)
                    || guardsOperations && isUnprotectedInOperation(event.getEntityEntry(), session))
                    && session.isTransactionInProgress()
                    && EntityState.isLoaded(event.getEntityEntry())
                    && EntityState.isChanged(event.getEntity(), event.getEntityEntry(), session)) {
                requireNoOverwrite(event.getEntity(), event.getEntityEntry(), session);
            }
        });
        events.appendListeners(EventType.POST_LOAD, event -> {
            Guard guard = event.getSession() == null ? null : GUARDS.get(event.getSession());
            if (guard != null) {
                guard.loaded(event.getEntity());
                DetachedEntities.rememberLoaded(event.getEntity(), event.getPersister(), event.getSession());
            }
        });
        events.prependListeners(EventType.MERGE, new MergeEventListener() {
            @Override
            public void onMerge(MergeEvent event) {
                Guard guard = GUARDS.get(event.getSession());
                if (guard != null && Hibernate.isInitialized(event.getOriginal())) {
                    guard.beforeMerge(Hibernate.unproxy(event.getOriginal()));
                }
            }

            @Override
            public void onMerge(MergeEvent event, MergeContext cascading) {
                onMerge(event);
            }
        });
    }

    /** The operations of one request run in parallel, although their code may always have run in sequence. */
    private static boolean isUnprotectedInOperation(EntityEntry entry, SharedSessionContractImplementor session) {
        return ClientRuntime.operation() != null && !entry.getPersister().isVersioned()
                && entry.getLockMode().lessThan(LockMode.UPGRADE_NOWAIT) && !ContendedRows.isLocked(entry, session)
                && session.getPersistenceContextInternal().getNumberOfManagedEntities() <= MAX_ENTITIES_OF_OPERATION;
    }

    /** @param resources what Spring has bound to the thread. Their sessions are guarded until they close */
    public static void guard(Collection<Object> resources) {
        sessions(resources).forEach(RacingEntities::guard);
    }

    static void guard(SharedSessionContractImplementor session) {
        GUARDS.computeIfAbsent(session, Guard::new);
    }

    /** A Try writes in the transaction of its caller, and can reach any table through a trigger or a view. */
    public static void beforeWriteOfTry() {
        OpenSessions.ofThread().stream()
                .filter(session -> session.getPersistenceContextInternal().getNumberOfManagedEntities() > 0)
                .forEach(RacingEntities::guard);
    }

    static boolean isGuarded(SharedSessionContractImplementor session) {
        return GUARDS.containsKey(session);
    }

    public static boolean guardsAny(Collection<Object> resources) {
        return sessions(resources).anyMatch(GUARDS::containsKey);
    }

    private static Stream<SharedSessionContractImplementor> sessions(Collection<Object> resources) {
        return StaleEntities.sessions(resources).stream().map(EntityManager::getDelegate)
                .filter(SharedSessionContractImplementor.class::isInstance)
                .map(SharedSessionContractImplementor.class::cast);
    }

    /** Hibernate itself refuses the update of a row that is deleted or has a newer version. */
    private static void requireNoOverwrite(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        IS_COMPARING.set(true);
        try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
            Object copy = copies.latestOf(entry);
            if (copy != null && !EntityState.hasOtherVersion(entry, copy)
                    && (StaleLists.wouldOverwrite(entity, entry, entry.getPersister().getValues(copy), session)
                            || EntityState.updatesRow(entity, entry, session)
                                    && !mayUpdate(entity, entry, copy, session))) {
                ContendedRows.afterConflict(session);
                throw conflict(entry);
            }
        } finally {
            IS_COMPARING.remove();
        }
    }

    /** A row with the columns of two writers could have a state that neither intended, so nothing is taken over. */
    private static boolean mayUpdate(Object entity, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        BitSet overwritten = EntityState.changedByOthers(entry, copy, session);
        if (entity.getClass().isAnnotationPresent(DynamicUpdate.class)) {
            overwritten.and(EntityState.changedHere(entity, entry, session));
        }
        EntityPersister persister = entry.getPersister();
        Set<String> ownUpdates = Objects.requireNonNullElse(OWN_UPDATES.get(session), Set.of());
        // The operation has repeated its update query on the entity. A Try would get no retry.
        List<Integer> lost = overwritten.stream().filter(i -> !(ReachableTypes.isNamed(persister, i, ownUpdates)
                && EntityState.hasSameAttribute(entity, copy, persister, i, session))).boxed().toList();
        return lost.isEmpty() || differWithEachLoad(lost, entry, copy, session);
    }

    /** As JSON does that lacks a field with a generated default. Other operations than a Try are retried with a lock instead. */
    private static boolean differWithEachLoad(List<Integer> attributes, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        if (ClientRuntime.operation() != Operation.TRY || GUARDS.containsKey(session)) {
            return false;
        }
        try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
            Object other = copies.latestOf(entry);
            return other != null && attributes.stream()
                    .noneMatch(i -> EntityState.hasSameAttribute(copy, other, entry.getPersister(), i, session));
        }
    }

    /** For a statement of a transactional caller, or of an operation that has its own transaction. */
    public static void beforeOwnStatement(String sql) {
        if (SqlText.mayChangeExistingRows(sql) && !OpenSessions.isFlushing()) {
            for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
                Set<String> words = Objects.requireNonNullElseGet(OWN_UPDATES.get(session),
                        () -> untilTransactionEnds(session));
                words.addAll(SqlText.words(CONDITION.split(sql, 2)[0]));
                OWN_UPDATES.put(session, words);
            }
        }
    }

    /** An open-in-view session goes on, and must not take the write of a Confirm for its own. */
    private static Set<String> untilTransactionEnds(SharedSessionContractImplementor session) {
        Set<String> words = new HashSet<>();
        session.getEventListenerManager().addListener(new SessionEventListener() {
            private static final long serialVersionUID = 1L;

            @Override
            public void transactionCompletion(boolean isSuccessful) {
                words.clear();
            }
        });
        return words;
    }

    /** Whether the statements of this thread are those of a guard, and not of the application. */
    public static boolean isComparing() {
        return IS_COMPARING.get();
    }

    /** The loaded state of a detached entity can include changes that were rolled back, so it cannot tell which ones to keep. */
    private static void requireCurrent(EntityEntry entry, SharedSessionContractImplementor session) {
        try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
            Object copy = copies.latestOf(entry);
            if (copy != null && !EntityState.hasOtherVersion(entry, copy)
                    && EntityState.wouldRestoreValue(entry, copy, session)) {
                throw conflict(entry);
            }
        }
    }

    static OptimisticLockException conflict(EntityEntry entry) {
        return new OptimisticLockException(entry.getEntityName() + " " + entry.getId()
                + " differs from its row, because another statement, a trigger or a conversion has changed it or its own write was rolled back, and saving it"
                + " could erase the write of a branch. Load it again, with a lock if there are concurrent writers, and repeat the change");
    }
}

package io.holdfast.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.data.domain.Slice;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Gives the {@link CalledTransactions calls of an operation} the rows that they would see in sessions of their own: a call that writes is
 * flushed, and an entity is reloaded when a later call loads it again. Belongs to one transaction.
 */
final class EntitiesBetweenCalls {

    /** A flush examines every entity, so a loop that saves more would take quadratic time. */
    private static final int MAX_FLUSHED_BY_SAVE = 500;
    private static final StackWalker STACK = StackWalker.getInstance();

    /** The call in which each entity was last read or inserted. */
    private final Map<Object, Long> readIn = new IdentityHashMap<>();
    private long call;
    private long firstLoadingCall = Long.MAX_VALUE;
    private long lastBypassingCall;
    private boolean isComparing;
    private TransactionalCall running = TransactionalCall.NONE;
    private @Nullable ReadOnlyCall readOnly;

    static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.LOAD, (event, type) -> {
            EntitiesBetweenCalls entities = CalledTransactions.entities();
            if (entities != null && LoadEventListener.GET.equals(type)) {
                entities.onFind(event);
            }
        });
        events.appendListeners(EventType.INIT_COLLECTION, event -> {
            EntitiesBetweenCalls entities = CalledTransactions.entities();
            if (entities != null && entities.hasEarlierCalls() && event.getCollection().wasInitialized()) {
                entities.reload(elementsOf(event.getCollection()).toList(), event.getSession());
            }
        });
        events.prependListeners(EventType.MERGE, new MergeEventListener() {
            @Override
            public void onMerge(MergeEvent event) {
                EntitiesBetweenCalls entities = CalledTransactions.entities();
                if (entities != null && entities.running == TransactionalCall.ENTITY_WRITE) {
                    ImmutableEntities.beforeMerge(event.getOriginal(), event.getSession());
                }
            }

            @Override
            public void onMerge(MergeEvent event, MergeContext cascading) {
                // Only the argument of a repository counts.
            }
        });
        events.prependListeners(EventType.FLUSH_ENTITY, event -> {
            EntitiesBetweenCalls entities = CalledTransactions.entities();
            if (entities != null) {
                entities.beforeUpdate(event);
            }
        });
    }

    static void onLoad(Object entity) {
        EntitiesBetweenCalls entities = CalledTransactions.entities();
        if (entities != null && !entities.isComparing) {
            entities.readIn.put(entity, entities.call);
            entities.firstLoadingCall = Math.min(entities.firstLoadingCall, entities.call);
            if (entities.readOnly != null) {
                entities.readOnly.add(entity);
            }
        }
    }

    void before(TransactionalCall kind) {
        if (kind.bypassesEntities()) {
            // The call may clear the session, or read the rows with SQL.
            flush(Integer.MAX_VALUE);
            lastBypassingCall = call + 1;
        }
        call++;
        running = kind;
        readOnly = kind == TransactionalCall.READING_METHOD ? new ReadOnlyCall() : null;
    }

    /** If the call has returned. */
    void after(TransactionalCall kind) {
        if (readOnly != null) {
            sessions().forEach(readOnly::requireUnchanged);
        }
        if (kind.writes()) {
            flush(kind == TransactionalCall.ENTITY_WRITE ? MAX_FLUSHED_BY_SAVE : Integer.MAX_VALUE);
        }
    }

    void endCall() {
        call++;
        running = TransactionalCall.NONE;
        readOnly = null;
    }

    /** The flush of the commit would come too late for {@link #beforeUpdate}. */
    void afterLastCall() {
        if (readIn.values().stream().anyMatch(read -> read < lastBypassingCall)) {
            flush(Integer.MAX_VALUE);
        }
    }

    private static List<SharedSessionContractImplementor> sessions() {
        List<SharedSessionContractImplementor> sessions = new ArrayList<>(1);
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder && holder.getEntityManager().isOpen()
                    && holder.getEntityManager().getDelegate() instanceof SharedSessionContractImplementor session
                    && session.isTransactionInProgress()) {
                sessions.add(session);
            }
        }
        return sessions;
    }

    private static void flush(int maxEntities) {
        for (SharedSessionContractImplementor session : sessions()) {
            int entities = session.getPersistenceContextInternal().getNumberOfManagedEntities();
            if (entities > 0 && entities <= maxEntities
                    && !TransactionSynchronizationManager.isCurrentTransactionReadOnly() && !isInEntityCallback()) {
                try {
                    ((Session) session).flush();
                } catch (RuntimeException e) {
                    throw DataAccessUtils.translateIfNecessary(e, new HibernateJpaDialect());
                }
            }
        }
    }

    private static boolean isInEntityCallback() {
        return STACK.walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("org.hibernate.")));
    }

    /** Whether the application may get an entity of an earlier call. */
    private boolean hasEarlierCalls() {
        return firstLoadingCall < call && !isComparing;
    }

    private void onFind(LoadEvent event) {
        Object found = event.getResult();
        if (found != null && hasEarlierCalls() && event.getInstanceToLoad() == null
                && reload(List.of(found), event.getSession()).stream()
                        .anyMatch(deleted -> isSameObject(deleted, found))) {
            event.setResult(null);
        }
    }

    /** Reloads the entities in the result of a repository. */
    void reload(@Nullable Object result) {
        if (!hasEarlierCalls()) {
            return;
        }
        for (SharedSessionContractImplementor session : sessions()) {
            reload(rowsOf(result), session);
        }
    }

    /** Any other {@code Iterable} may be readable only once. */
    private static List<?> rowsOf(@Nullable Object result) {
        return result instanceof Iterable && !(result instanceof Collection || result instanceof Slice)
                ? List.of()
                : QueryResult.rowsOf(result);
    }

    /** With the entities that they refer to. Returns those whose rows are deleted. */
    private List<Object> reload(List<?> rows, SharedSessionContractImplementor session) {
        List<Object> earlier = ofEarlierCalls(rows, session);
        if (earlier.isEmpty()) {
            return List.of();
        }
        isComparing = true;
        try (StoredCopies copies = new StoredCopies(session)) {
            List<Object> deleted = new ArrayList<>();
            for (Object entity : earlier) {
                EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
                Object copy = entry == null ? null : copies.of(entry);
                if (entry == null || copy == null) {
                    readIn.put(entity, -1L);
                    deleted.add(entity);
                    continue;
                }
                if (readOnly != null && !EntityState.isChanged(entity, entry, session)) {
                    readOnly.add(entity);
                }
                update(entity, entry, copy, session);
            }
            return deleted;
        } finally {
            isComparing = false;
        }
    }

    @SuppressWarnings("ReferenceEquality") // an entity may define equals
    private static boolean isSameObject(Object entity, @Nullable Object row) {
        return entity == Hibernate.unproxy(row);
    }

    /** Finds the entities of earlier calls among these and their loaded associations, and counts them as read in this one. */
    private List<Object> ofEarlierCalls(List<?> rows, SharedSessionContractImplementor session) {
        List<Object> earlier = new ArrayList<>();
        Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
        List<@Nullable Object> reached = new ArrayList<>(rows);
        for (int next = 0; next < reached.size(); next++) {
            Object value = reached.get(next);
            Object entity = value == null || !Hibernate.isInitialized(value) ? null : Hibernate.unproxy(value);
            EntityEntry entry = entity == null || !readIn.containsKey(entity) || !visited.add(entity)
                    ? null
                    : session.getPersistenceContextInternal().getEntry(entity);
            if (entity != null && entry != null && EntityState.isLoaded(entry)) {
                if (!Long.valueOf(call).equals(readIn.put(entity, call))) {
                    earlier.add(entity);
                }
                addAssociations(entity, entry.getPersister(), reached);
            }
        }
        return earlier;
    }

    private static void addAssociations(Object entity, EntityPersister persister, List<@Nullable Object> reached) {
        Object[] values = persister.getValues(entity);
        for (int i = 0; i < values.length; i++) {
            if (persister.getPropertyTypes()[i].isEntityType()) {
                reached.add(values[i]);
            } else if (persister.getPropertyTypes()[i].isCollectionType() && Hibernate.isInitialized(values[i])) {
                elementsOf(values[i]).forEach(reached::add);
            }
        }
    }

    private static Stream<?> elementsOf(@Nullable Object collection) {
        return collection instanceof Map<?, ?> map
                ? map.values().stream()
                : collection instanceof Collection<?> elements ? elements.stream() : Stream.empty();
    }

    /** An entity with a newer version gets its values, but a later update of it still fails: the operation may have used the earlier ones. */
    private static void update(Object entity, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        ReplacedAttributes replaced = new ReplacedAttributes(session, "a later query");
        replaced.note(entity, persister);
        boolean isMerged = EntityState.merge(entity, entry, copy, session);
        if (!isMerged || !EntityState.hasSameAssociations(entity, copy, persister, session)) {
            if (!EntityState.hasOtherVersion(entry, copy) && !EntityState.isChanged(entity, entry, session)
                    && !(persister.hasCascades() && StaleEntities.hasChanges(session))) {
                ((Session) session).refresh(entity);
            } else if (!isMerged) {
                throw conflict(entry);
            }
        }
        replaced.watch();
    }

    /** The safeguard for an entity that a call has got in another way, such as an argument or a query of the {@code EntityManager}. */
    private void beforeUpdate(FlushEntityEvent event) {
        Object entity = event.getEntity();
        EntityEntry entry = event.getEntityEntry();
        SharedSessionContractImplementor session = event.getSession();
        if (readOnly != null && !isComparing) {
            readOnly.requireUnchanged(entity, session);
        }
        if (isComparing || readIn.getOrDefault(entity, call) >= lastBypassingCall || !EntityState.isLoaded(entry)
                || !EntityState.isChanged(entity, entry, session)) {
            return;
        }
        readIn.put(entity, call);
        isComparing = true;
        try (StoredCopies copies = new StoredCopies(session)) {
            Object copy = copies.of(entry);
            if (copy != null && !EntityState.merge(entity, entry, copy, session)) {
                throw conflict(entry);
            }
        } finally {
            isComparing = false;
        }
    }

    private static OptimisticLockingFailureException conflict(EntityEntry entry) {
        return new OptimisticLockingFailureException("the operation has changed " + entry.getEntityName() + " "
                + entry.getId() + ", whose row has changed since an earlier call loaded it. All calls of an operation"
                + " share one session: load the entity with find or a repository before you change it");
    }
}

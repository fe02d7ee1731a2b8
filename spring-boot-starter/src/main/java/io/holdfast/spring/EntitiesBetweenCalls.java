package io.holdfast.spring;

import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.support.DataAccessUtils;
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
    /** Each costs a query. */
    private static final int MAX_RELOADED_BEFORE_QUERY = 32;
    private static final Pattern QUALIFIERS = Pattern.compile(".*\\.|\\W");
    private static final StackWalker STACK = StackWalker.getInstance();

    /** The call in which each entity was last read or inserted. */
    private final Map<Object, Long> readIn = new IdentityHashMap<>();
    private final EntityReloads reloads = new EntityReloads();
    private final Map<SharedSessionContractImplementor, AfterStatement> afterLocks = new IdentityHashMap<>(1);
    private long call;
    private long firstLoadingCall = Long.MAX_VALUE;
    private long lastBypassingCall;
    private boolean isComparing;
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
                entities.reload(EntityGraph.elementsOf(event.getCollection()), event.getSession());
            }
        });
        events.appendListeners(EventType.AUTO_FLUSH, event -> {
            EntitiesBetweenCalls entities = CalledTransactions.entities();
            if (entities != null && entities.hasEarlierCalls() && !CalledTransactions.isInRepositoryQuery()) {
                entities.beforeQuery(event.getQuerySpaces(), event.getSession());
            }
        });
        events.prependListeners(EventType.MERGE, new MergeEventListener() {
            @Override
            public void onMerge(MergeEvent event) {
                EntitiesBetweenCalls entities = CalledTransactions.entities();
                if (entities != null) {
                    entities.beforeMerge(event.getOriginal(), event.getSession());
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
        readOnly = null;
    }

    boolean hasAny() {
        return !readIn.isEmpty();
    }

    /** A statement may wait for another transaction, or change rows. What was read before it counts as read in an earlier call. */
    void outdate() {
        call++;
        lastBypassingCall = call;
    }

    /** A template may have ended, and its commit would have flushed. */
    void afterTemplate() {
        flush(MAX_FLUSHED_BY_SAVE);
    }

    /** For a locking statement of Hibernate, whose rows may change while it waits. */
    void reloadAfter(String sql) {
        if (!hasEarlierCalls()) {
            return;
        }
        Set<String> words = SqlText.words(sql);
        Predicate<EntityEntry> mayWaitFor = entry -> entry.getLockMode().lessThan(LockMode.PESSIMISTIC_READ)
                && Stream.of(entry.getPersister().getPropertySpaces())
                        .anyMatch(table -> words
                                .contains(QUALIFIERS.matcher(table).replaceAll("").toLowerCase(Locale.ROOT)));
        for (SharedSessionContractImplementor session : sessions()) {
            afterLocks.computeIfAbsent(session, AfterStatement::new).run(() -> reloadAll(mayWaitFor, session));
        }
    }

    /** The listeners of the calls follow. */
    void afterLastCall() {
        call++;
    }

    void requireNoHiddenFailure() {
        afterLocks.values().forEach(AfterStatement::requireNoFailure);
    }

    static List<SharedSessionContractImplementor> sessions() {
        List<SharedSessionContractImplementor> sessions = new ArrayList<>(1);
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof EntityManagerHolder holder && holder.getEntityManager().isOpen()
                    && holder.getEntityManager().getDelegate() instanceof SharedSessionContractImplementor session) {
                sessions.add(session);
            }
        }
        return sessions;
    }

    private static void flush(int maxEntities) {
        for (SharedSessionContractImplementor session : sessions()) {
            int entities = session.getPersistenceContextInternal().getNumberOfManagedEntities();
            if (entities > 0 && entities <= maxEntities && session.isTransactionInProgress()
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
            reload(RepositoryRows.in(result), session);
        }
    }

    /** Hibernate does not report the rows of a query that it has in its session, so this reloads the entities of its tables beforehand. */
    private void beforeQuery(@Nullable Set<?> tables, SharedSessionContractImplementor session) {
        if (tables != null) {
            reloadAll(entry -> Stream.of(entry.getPersister().getPropertySpaces()).anyMatch(tables::contains), session);
        }
    }

    private void reloadAll(Predicate<EntityEntry> isAffected, SharedSessionContractImplementor session) {
        List<Object> candidates = readIn.entrySet().stream()
                .filter(read -> read.getValue() < lastBypassingCall).map(Map.Entry::getKey)
                .filter(entity -> Stream.ofNullable(session.getPersistenceContextInternal().getEntry(entity))
                        .anyMatch(isAffected))
                .limit(MAX_RELOADED_BEFORE_QUERY + 1L).toList();
        if (candidates.size() <= MAX_RELOADED_BEFORE_QUERY) {
            // They do not count as read: the query need not return them.
            update(ofEarlierCalls(candidates, session), session);
        }
    }

    private void beforeMerge(Object original, SharedSessionContractImplementor session) {
        Object entity = Hibernate.isInitialized(original) ? Hibernate.unproxy(original) : original;
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
        if (entry != null && entry.getStatus() == Status.READ_ONLY && entry.getPersister().isMutable()
                && readIn.getOrDefault(entity, call) < call) {
            // Hibernate saves a detached entity, but ignores a read-only one.
            ((Session) session).evict(entity);
        } else if (entry != null && isOutdated(entity, entry)) {
            requireCurrent(entity, entry, session);
        } else if (entry == null) {
            beforeMergeOfCopy(original, session);
        }
    }

    private void beforeMergeOfCopy(Object copy, SharedSessionContractImplementor session) {
        Object original = ImmutableEntities.originalOf(copy, session);
        EntityEntry entry = original == null ? null : session.getPersistenceContextInternal().getEntry(original);
        if (original != null && entry != null && readIn.getOrDefault(original, call) < call) {
            ImmutableEntities.beforeMerge(copy, original, entry, session);
        }
    }

    /** With the entities that they refer to. Returns those whose rows are deleted. */
    private List<Object> reload(Collection<?> rows, SharedSessionContractImplementor session) {
        List<Object> earlier = ofEarlierCalls(rows, session);
        earlier.forEach(entity -> readIn.put(entity, call));
        return update(earlier, session);
    }

    private List<Object> ofEarlierCalls(Collection<?> rows, SharedSessionContractImplementor session) {
        return EntityGraph.from(rows, session).stream().map(EntityGraph.Node::entity)
                .filter(entity -> readIn.getOrDefault(entity, call) != call).toList();
    }

    private List<Object> update(List<Object> entities, SharedSessionContractImplementor session) {
        if (entities.isEmpty()) {
            return List.of();
        }
        isComparing = true;
        try (StoredCopies copies = new StoredCopies(session)) {
            List<Object> deleted = new ArrayList<>();
            for (Object entity : entities) {
                EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
                Object copy = entry == null ? null : copies.of(entry);
                if (entry == null || copy == null) {
                    readIn.put(entity, -1L);
                    deleted.add(entity);
                    continue;
                }
                if (readOnly != null
                        && !(EntityState.isLoaded(entry) && EntityState.isChanged(entity, entry, session))) {
                    readOnly.add(entity);
                }
                reloads.reload(entity, entry, copy, session);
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

    /** The safeguard for an entity that a call has got in another way, such as an argument or a query of the {@code EntityManager}. */
    private void beforeUpdate(FlushEntityEvent event) {
        Object entity = event.getEntity();
        EntityEntry entry = event.getEntityEntry();
        SharedSessionContractImplementor session = event.getSession();
        if (isComparing) {
            return;
        }
        if (readOnly != null) {
            readOnly.requireUnchanged(entity, session);
        }
        reloads.requireCurrentVersion(entity, entry, session);
        if (isOutdated(entity, entry) && EntityState.isChanged(entity, entry, session)) {
            requireCurrent(entity, entry, session);
        }
    }

    private boolean isOutdated(Object entity, EntityEntry entry) {
        return readIn.getOrDefault(entity, call) < lastBypassingCall && EntityState.isLoaded(entry);
    }

    private void requireCurrent(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        readIn.put(entity, call);
        isComparing = true;
        try (StoredCopies copies = new StoredCopies(session)) {
            Object copy = copies.of(entry);
            if (copy != null) {
                EntityReloads.beforeWrite(entity, entry, copy, session);
            }
        } finally {
            isComparing = false;
        }
    }
}

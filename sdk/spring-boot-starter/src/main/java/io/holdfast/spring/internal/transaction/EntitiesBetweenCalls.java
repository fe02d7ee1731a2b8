package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jdbc.SqlText;
import io.holdfast.spring.internal.jpa.AfterStatement;
import io.holdfast.spring.internal.jpa.CallFlush;
import io.holdfast.spring.internal.jpa.EntityGraph;
import io.holdfast.spring.internal.jpa.EntityReloads;
import io.holdfast.spring.internal.jpa.EntityState;
import io.holdfast.spring.internal.jpa.OpenSessions;
import io.holdfast.spring.internal.jpa.ReadOnlyCall;
import io.holdfast.spring.internal.jpa.RepositoryRows;
import io.holdfast.spring.internal.jpa.StoredCopies;
import io.holdfast.spring.internal.jpa.UncascadedEntities;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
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
import org.springframework.beans.BeanUtils;

/**
 * Gives the {@link CalledTransactions calls of an operation} the rows that they would see in sessions of their own: a call that writes is
 * flushed, and an entity is reloaded when a later call loads it again. Belongs to one transaction.
 */
public final class EntitiesBetweenCalls {

    /** A flush examines every entity, so a loop that saves more would take quadratic time. */
    private static final int MAX_FLUSHED_BY_SAVE = 500;
    /** Each costs a query. */
    private static final int MAX_RELOADED_BEFORE_QUERY = 32;

    /** The call in which each entity was last read or inserted. */
    private final Map<Object, Long> readIn = new IdentityHashMap<>();
    private final Map<Object, Long> firstReadIn = new IdentityHashMap<>();
    private final OverwrittenEntities overwritten = new OverwrittenEntities();
    private final ImmutableEntities immutables = new ImmutableEntities();
    private final EntityReloads reloads = new EntityReloads();
    private final Map<SharedSessionContractImplementor, AfterStatement> afterLocks = new IdentityHashMap<>(1);
    private final CallFlush flush = new CallFlush();
    private long call;
    private long firstLoadingCall = Long.MAX_VALUE;
    private long lastBypassingCall;
    private boolean isComparing;
    private @Nullable ReadOnlyCall readOnly;

    /**
     * @param deleted     the entities whose rows are deleted
     * @param hasDetached whether the caller has to load its rows again
     */
    private record Update(List<Object> deleted, boolean hasDetached) {
        static final Update NONE = new Update(List.of(), false);
    }

    /** What happens to an {@link OverwrittenEntities overwritten entity}. */
    private enum IfOverwritten {
        DETACH,
        /** It cannot be replaced in its result. */
        FAIL,
        /** The application has locked it, or its query was checked before it ran. */
        RELOAD
    }

    public static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.LOAD, (event, type) -> {
            EntitiesBetweenCalls entities = CalledTransactions.entities();
            if (entities != null && LoadEventListener.GET.equals(type)) {
                entities.onFind(event);
            }
        });
        events.prependListeners(EventType.INIT_COLLECTION, event -> {
            EntitiesBetweenCalls entities = CalledTransactions.entities();
            String role = event.getCollection().getRole();
            if (entities != null && role != null && entities.hasEarlierCalls() && entities.writes() > 0) {
                entities.beforeLoadOf(role, event.getSession());
            }
        });
        events.appendListeners(EventType.INIT_COLLECTION, event -> {
            EntitiesBetweenCalls entities = CalledTransactions.entities();
            if (entities != null && entities.hasEarlierCalls() && event.getCollection().wasInitialized()) {
                entities.reload(EntityGraph.elementsOf(event.getCollection()), IfOverwritten.FAIL, event.getSession());
            }
        });
        events.appendListeners(EventType.AUTO_FLUSH, event -> {
            EntitiesBetweenCalls entities = CalledTransactions.entities();
            if (entities != null && entities.hasEarlierCalls()
                    && entities.needsCheckBefore(CalledTransactions.repositoryQuery())) {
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

    public static void onLoad(Object entity) {
        EntitiesBetweenCalls entities = CalledTransactions.entities();
        if (entities != null && !entities.isComparing) {
            entities.readIn.put(entity, entities.call);
            entities.firstReadIn.putIfAbsent(entity, entities.call);
            entities.firstLoadingCall = Math.min(entities.firstLoadingCall, entities.call);
            if (entities.readOnly != null) {
                entities.readOnly.add(entity);
            }
        }
    }

    void before(TransactionalCall kind) {
        flush.flushPostponed();
        UncascadedEntities unfinished = kind.writes() && kind != TransactionalCall.MODIFYING_QUERY
                ? UncascadedEntities.ofThread(maxFlushedBy(kind))
                : UncascadedEntities.NONE;
        flush.beforeCall(unfinished);
        if (kind.bypassesEntities()) {
            if (!unfinished.exist()) {
                // The call may clear the session, or read the rows with SQL.
                OpenSessions.flush(Integer.MAX_VALUE);
            }
            lastBypassingCall = call + 1;
        }
        call++;
        readOnly = kind == TransactionalCall.READING_METHOD ? new ReadOnlyCall() : null;
    }

    /** If the call has returned. */
    void after(TransactionalCall kind) {
        if (readOnly != null) {
            OpenSessions.ofThread().forEach(readOnly::requireUnchanged);
        }
        if (kind.writes()) {
            flush.afterCall(maxFlushedBy(kind), ApplicationCallbacks.hasAnyBeforeFlush());
        }
    }

    private static int maxFlushedBy(TransactionalCall kind) {
        return kind == TransactionalCall.ENTITY_WRITE ? MAX_FLUSHED_BY_SAVE : Integer.MAX_VALUE;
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

    /** For a statement of another library. */
    void beforeBypassing(String sql) {
        flush.beforeStatement(sql);
        if (hasAny() && SqlText.mayChangeData(sql)) {
            overwritten.beforeWrite(sql);
        }
    }

    /** For a statement of Hibernate, which bypasses the entities if it is an update query. */
    void beforeOwnStatement(String sql) {
        if (SqlText.mayChangeExistingRows(sql) && !OpenSessions.isFlushing()) {
            overwritten.beforeWrite(sql);
        }
    }

    /** The number of statements that have written behind the entities. */
    private long writes() {
        return overwritten.writes();
    }

    /** A template has begun or ended. It counts as a writing call, whose commit would have flushed. */
    void betweenTemplates() {
        flush.run(MAX_FLUSHED_BY_SAVE);
        outdate();
    }

    /** For a locking statement of Hibernate, whose rows may change while it waits. */
    void reloadAfter(String sql) {
        // The lock of a flush is that of a safeguard, which compares the row itself.
        if (!hasEarlierCalls() || OpenSessions.isFlushing()) {
            return;
        }
        Set<String> words = SqlText.words(sql);
        Predicate<EntityEntry> mayWaitFor = entry -> entry.getLockMode().lessThan(LockMode.PESSIMISTIC_READ)
                && Stream.of(entry.getPersister().getPropertySpaces())
                        .map(SqlText::tableName).anyMatch(words::contains);
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            afterLocks.computeIfAbsent(session, AfterStatement::new)
                    .run(() -> reloadAll(mayWaitFor, IfOverwritten.RELOAD, session));
        }
    }

    /** The listeners of the calls follow. */
    void afterLastCall() {
        flush.leaveToCommit();
        call++;
    }

    void requireNoHiddenFailure() {
        afterLocks.values().forEach(AfterStatement::requireNoFailure);
        overwritten.requireNoLostChange();
        immutables.requireNoLostChange();
    }

    /** Whether the application may get an entity of an earlier call. */
    private boolean hasEarlierCalls() {
        return firstLoadingCall < call && !isComparing;
    }

    private void onFind(LoadEvent event) {
        Object found = event.getResult();
        if (found == null || !hasEarlierCalls() || event.getInstanceToLoad() != null) {
            return;
        }
        Update update = reload(List.of(found), IfOverwritten.DETACH, event.getSession());
        if (update.deleted().stream().anyMatch(deleted -> isSameObject(deleted, found))) {
            event.setResult(null);
        } else if (update.hasDetached()) {
            event.setResult(((Session) event.getSession()).find(Hibernate.getClass(found), event.getEntityId()));
        }
    }

    /** Reloads the entities in the result of a repository, and replaces those that it detaches. */
    @Nullable
    Object withCurrentRows(@Nullable Object result) {
        List<@Nullable Object> rows = hasEarlierCalls() ? RepositoryRows.in(result) : List.of();
        if (rows.isEmpty() || BeanUtils.isSimpleValueType(Objects.requireNonNull(result).getClass())) {
            return result;
        }
        if (writes() > 0) {
            // An entity with a pending write cannot be detached.
            OpenSessions.flush(Integer.MAX_VALUE);
        }
        Object current = result;
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            List<EntityGraph.Node> before = writes() > 0 ? EntityGraph.from(rows, session) : List.of();
            if (reload(rows, IfOverwritten.DETACH, session).hasDetached()) {
                current = OverwrittenEntities.replacedIn(current, before, session);
            }
        }
        return current;
    }

    /** The result of a repository is reloaded afterwards, but the entities in a projection cannot be replaced then. */
    private boolean needsCheckBefore(@Nullable Method repositoryQuery) {
        return repositoryQuery == null || writes() > 0 && repositoryQuery.getReturnType() != void.class
                && !BeanUtils.isSimpleValueType(repositoryQuery.getReturnType());
    }

    /** Hibernate does not report the rows of a query that it has in its session, so this reloads the entities of its tables beforehand. */
    private void beforeQuery(@Nullable Set<?> tables, SharedSessionContractImplementor session) {
        if (tables != null) {
            reloadAll(entry -> Stream.of(entry.getPersister().getPropertySpaces()).anyMatch(tables::contains),
                    IfOverwritten.DETACH, session);
        }
    }

    /** The elements of a collection cannot be exchanged afterwards. */
    private void beforeLoadOf(String role, SharedSessionContractImplementor session) {
        Class<?> element = session.getFactory().getMappingMetamodel().getCollectionDescriptor(role).getElementType()
                .getReturnedClass();
        reloadAll(entry -> element.isAssignableFrom(entry.getPersister().getMappedClass()), IfOverwritten.DETACH,
                session);
    }

    private void reloadAll(Predicate<EntityEntry> isAffected, IfOverwritten action,
            SharedSessionContractImplementor session) {
        List<Object> candidates = readIn.entrySet().stream()
                .filter(read -> read.getValue() < lastBypassingCall).map(Map.Entry::getKey)
                .filter(entity -> Stream.ofNullable(session.getPersistenceContextInternal().getEntry(entity))
                        .anyMatch(isAffected))
                .limit(MAX_RELOADED_BEFORE_QUERY + 1L).toList();
        if (candidates.size() <= MAX_RELOADED_BEFORE_QUERY) {
            // They do not count as read: the query need not return them.
            update(ofEarlierCalls(candidates, session), action, session);
        }
    }

    private void beforeMerge(Object original, SharedSessionContractImplementor session) {
        Object entity = Hibernate.isInitialized(original) ? Hibernate.unproxy(original) : original;
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
        overwritten.beforeMerge(entity);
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
        if (original != null && entry != null) {
            immutables.beforeMerge(copy, original, entry,
                    readIn.getOrDefault(original, call) < call && !TemplateCall.isRunning(), session);
        }
    }

    /** With the entities that they refer to. */
    private Update reload(Collection<?> rows, IfOverwritten action, SharedSessionContractImplementor session) {
        List<Object> earlier = ofEarlierCalls(rows, session);
        Update update = update(earlier, action, session);
        earlier.forEach(entity -> readIn.computeIfPresent(entity, (key, read) -> read < 0 ? read : call));
        return update;
    }

    private List<Object> ofEarlierCalls(Collection<?> rows, SharedSessionContractImplementor session) {
        return EntityGraph.from(rows, session).stream().map(EntityGraph.Node::entity)
                .filter(entity -> readIn.getOrDefault(entity, call) != call).toList();
    }

    private Update update(List<Object> entities, IfOverwritten action, SharedSessionContractImplementor session) {
        if (entities.isEmpty()) {
            return Update.NONE;
        }
        isComparing = true;
        try (StoredCopies copies = new StoredCopies(session)) {
            boolean hasDetached = action != IfOverwritten.RELOAD
                    && detachOverwritten(entities, action, copies, session);
            List<Object> deleted = new ArrayList<>();
            for (Object entity : entities) {
                EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
                Object copy = entry == null ? null : copies.of(entry);
                if (entry != null && copy != null) {
                    reload(entity, entry, copy, session);
                } else if (entry != null || !hasDetached) {
                    readIn.put(entity, -1L);
                    deleted.add(entity);
                }
            }
            return new Update(deleted, hasDetached);
        } finally {
            isComparing = false;
        }
    }

    private boolean detachOverwritten(List<Object> entities, IfOverwritten action, StoredCopies copies,
            SharedSessionContractImplementor session) {
        List<EntityGraph.Node> stale = new ArrayList<>();
        for (Object entity : entities) {
            EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
            Object copy = entry == null ? null : copies.of(entry);
            if (entry != null && copy != null && overwritten.includes(entity, entry, copy, session)) {
                if (action == IfOverwritten.FAIL) {
                    throw EntityReloads.conflict(entry);
                }
                stale.add(new EntityGraph.Node(entity, entry));
            }
        }
        if (!stale.isEmpty()) {
            overwritten.detach(stale, entity -> firstReadIn.getOrDefault(entity, call) < call
                    && readIn.getOrDefault(entity, call) == call, session);
        }
        return !stale.isEmpty();
    }

    private void reload(Object entity, EntityEntry entry, Object copy, SharedSessionContractImplementor session) {
        if (readOnly != null && !(EntityState.isLoaded(entry) && EntityState.isChanged(entity, entry, session))) {
            readOnly.add(entity);
        }
        reloads.reload(entity, entry, copy, session);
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

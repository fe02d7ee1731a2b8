package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.spring.internal.analysis.UsedFields;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.event.spi.RefreshContext;
import org.hibernate.event.spi.RefreshEvent;
import org.hibernate.event.spi.RefreshEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a Try in the transaction of its caller from deciding on outdated entities. When the Try gets an entity that was already in the session,
 * {@link OutdatedInputs} compares it with its row. The caller shares these objects, so they are never changed. Belongs to one transaction.
 */
public final class CallerEntities {
    private static final ThreadLocal<@Nullable CallerEntities> OF_THREAD = new ThreadLocal<>();

    private final OutdatedInputs inputs = new OutdatedInputs();
    /** Those that were in the sessions when the running Try began, or last bypassed them. */
    private final Set<Object> earlier = Collections.newSetFromMap(new IdentityHashMap<>());
    /** Those that the Try has got since. */
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<SharedSessionContractImplementor, AfterStatement> afterQueries = new IdentityHashMap<>(1);
    /** Null unless a plain query may return older rows than a locking one. */
    private @Nullable SnapshotAssociations snapshot;
    private boolean isInTry;
    private boolean isComparing;
    /** The number of running loads whose results an event reports. */
    private int loads;

    private CallerEntities() {
    }

    /** Hibernate accepts one listener of each class. */
    private abstract static class Refreshes implements RefreshEventListener {
        @Override
        public void onRefresh(RefreshEvent event, RefreshContext cascading) {
            onRefresh(event);
        }
    }

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.LOAD, (event, type) -> countLoads(1));
        events.appendListeners(EventType.LOAD, (event, type) -> {
            countLoads(-1);
            CallerEntities entities = checking();
            Object found = event.getResult();
            if (entities != null && found != null && Hibernate.isInitialized(found)
                    && List.of(LoadEventListener.GET, LoadEventListener.LOAD, LoadEventListener.IMMEDIATE_LOAD)
                            .contains(type)) {
                entities.onFind(event, Hibernate.unproxy(found), LoadEventListener.GET.equals(type));
            }
        });
        events.prependListeners(EventType.INIT_COLLECTION, event -> countLoads(1));
        events.appendListeners(EventType.INIT_COLLECTION, event -> {
            countLoads(-1);
            CallerEntities entities = checking();
            if (entities != null && event.getCollection().wasInitialized()) {
                entities.compareFrom(EntityGraph.elementsOf(event.getCollection()), event.getSession());
            }
        });
        events.prependListeners(EventType.REFRESH, new Refreshes() {
            @Override
            public void onRefresh(RefreshEvent event) {
                countLoads(1);
            }
        });
        events.appendListeners(EventType.REFRESH, new Refreshes() {
            @Override
            public void onRefresh(RefreshEvent event) {
                countLoads(-1);
            }
        });
    }

    private static void countLoads(int change) {
        CallerEntities entities = OF_THREAD.get();
        if (entities != null) {
            entities.loads += change;
        }
    }

    public static void beginTry(LocalTransaction caller, Supplier<UsedFields> fields, boolean isRepeatableRead) {
        CallerEntities entities = OF_THREAD.get();
        if (entities == null) {
            entities = new CallerEntities();
            OF_THREAD.set(entities);
            caller.enlist(ending -> OF_THREAD.remove());
            if (OpenSessions.ofThread().stream().anyMatch(RacingEntities::isGuarded)) {
                entities.inputs.afterUnknownWrites();
            }
        }
        OpenSessions.ofThread().forEach(session -> StaleEntities.loadedBy(session)
                .forEach((entity, entry) -> RevertedColumns.requireNone(entity, entry, session)));

        entities.inputs.beginTry(fields, isRepeatableRead);
        entities.snapshot = isRepeatableRead ? new SnapshotAssociations(fields) : null;
        entities.isInTry = true;
        entities.loads = 0;
        UnflushedChanges.beginTry(caller, fields);
        entities.outdateAll();
    }

    private void outdateAll() {
        seen.clear();
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries()).map(Map.Entry::getKey)
                    .forEach(earlier::add);
        }
    }

    /** @param callsRoutine whether the statement can write tables that it does not name */
    public static void beforeWriteOfTry(String sql, boolean callsRoutine) {
        CallerEntities entities = OF_THREAD.get();
        if (entities == null || !entities.isInTry) {
            return;
        }
        boolean isFlush = OpenSessions.isFlushing();
        entities.inputs.beforeWrite(sql, isFlush);
        if (callsRoutine) {
            entities.inputs.afterUnknownWrites();
        }
        if (!isFlush && (callsRoutine || SqlText.mayChangeExistingRows(sql))) {
            entities.outdateAll();
        }
    }

    /** For a locking statement of any library. */
    public static void beforeLockOfTry() {
        CallerEntities entities = OF_THREAD.get();
        if (entities != null) {
            entities.inputs.afterLock();
        }
    }

    /** Called before a Try is accepted. */
    public static void requireNoFailure() {
        CallerEntities entities = OF_THREAD.get();
        if (entities != null) {
            entities.afterQueries.values().forEach(AfterStatement::requireNoFailure);
            entities.inputs.requireNone();
        }
    }

    public static void endTry() {
        CallerEntities entities = OF_THREAD.get();
        if (entities != null) {
            entities.isInTry = false;
            UnflushedChanges.endTry();
            entities.earlier.clear();
            entities.seen.clear();
        }
    }

    /** Whether a Try has run in the open transaction of this thread. */
    static boolean areShared() {
        return OF_THREAD.get() != null;
    }

    /** Whether the statements of this thread are those of a comparison. */
    public static boolean isComparing() {
        CallerEntities entities = OF_THREAD.get();
        return entities != null && entities.isComparing;
    }

    /** Null unless a Try may get an outdated entity. */
    private static @Nullable CallerEntities checking() {
        CallerEntities entities = OF_THREAD.get();
        return entities == null || entities.earlier.isEmpty() || entities.isComparing ? null : entities;
    }

    /** @param isOfRepository whether {@link #afterRepositoryQuery} gets the result */
    public static void beforeStatement(String sql, boolean isOfRepository) {
        if (OF_THREAD.get() != null && SqlText.mayChangeData(sql)) {
            beforeWriteOfTry(sql, false);
        }
        CallerEntities entities = checking();
        if (entities == null || !SqlText.mayReturnRows(sql)) {
            return;
        }
        boolean isReported = isOfRepository || entities.loads > 0;
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            if (!session.getPersistenceContextInternal().isFlushing()) {
                entities.afterQueries.computeIfAbsent(session, AfterStatement::new)
                        .run(() -> entities.afterQuery(sql, isReported, session));
            }
        }
    }

    public static void afterRepositoryQuery(@Nullable Object result) {
        CallerEntities entities = checking();
        if (entities != null) {
            OpenSessions.ofThread().forEach(session -> entities.compareFrom(RepositoryRows.in(result), session));
        }
    }

    /** @param mayBeMissing whether the result can be null, unlike a reference */
    private void onFind(LoadEvent event, Object found, boolean mayBeMissing) {
        SharedSessionContractImplementor session = event.getSession();
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(found);
        if (snapshot != null && inputs.hasLocked() && mayBeMissing && entry != null && earlier.contains(found)) {
            snapshot.requireLocked(entry);
        }
        // Hibernate runs no statement for a lock that it already holds.
        if (!event.getLockOptions().getLockMode().lessThan(LockMode.UPGRADE_NOWAIT)) {
            inputs.afterLock();
        }
        compareFrom(List.of(found), session);
        if (mayBeMissing && entry != null) {
            inputs.requireRow(found, entry);
        }
    }

    /** Hibernate does not report the rows of a query that it has in its session, so any entity of the selected types may be among them. */
    private void afterQuery(String sql, boolean isReported, SharedSessionContractImplementor session) {
        boolean locks = SqlText.locks(sql);
        if (session.getPersistenceContextInternal().isFlushing() || isReported && !locks) {
            return;
        }
        List<EntityGraph.Node> nodes = new ArrayList<>();
        for (Object entity : earlier) {
            EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
            if (entry != null && entry.isExistsInDatabase()) {
                nodes.add(new EntityGraph.Node(entity, entry));
            }
        }
        if (locks && snapshot != null) {
            snapshot.requireNoneLoaded(SqlText.words(sql), nodes, session);
        }

        Set<EntityPersister> returned = isReported
                ? Set.of()
                : ReachableTypes.from(ReachableTypes.returnedBy(sql, session.getFactory()),
                        session.getFactory(), (persister, attribute) -> true);
        // What the Try has got before a lock may have changed while it waited.
        compare(nodes.stream()
                .filter(node -> seen.contains(node.entity()) ? locks : returned.contains(node.entry().getPersister()))
                .toList(), session);
    }

    private void compareFrom(Collection<?> results, SharedSessionContractImplementor session) {
        if (!session.getPersistenceContextInternal().isFlushing()) {
            compare(EntityGraph.from(results, session).stream().filter(node -> earlier.contains(node.entity())
                    && (!seen.contains(node.entity()) || inputs.hasLockedSinceComparing(node.entity()))).toList(),
                    session);
        }
    }

    private void compare(List<EntityGraph.Node> nodes, SharedSessionContractImplementor session) {
        nodes.forEach(node -> seen.add(node.entity()));
        isComparing = true;
        try {
            inputs.compare(nodes, session);
        } finally {
            isComparing = false;
        }
    }
}

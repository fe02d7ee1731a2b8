package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.LocalTransaction;
import io.holdfast.spring.internal.analysis.UsedFields;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;

/**
 * Keeps a Try in the transaction of its caller from deciding on outdated entities. An entity of the caller or of an earlier Try is compared
 * with its row when the Try first finds it, or runs a query whose result can lead to it, and again after a lock. The caller shares these objects,
 * so only the columns that participants write are reloaded, and only until the Try ends. Another difference fails a Try that relies on it. Belongs to one transaction.
 */
public final class CallerEntities {

    private static final ThreadLocal<@Nullable CallerEntities> OF_THREAD = new ThreadLocal<>();

    /**
     * @param entry      a refresh by the application replaces it
     * @param attributes those from whose earlier values the caller may compute new ones
     */
    private record Reloaded(EntityEntry entry, BitSet attributes) {}

    /** Those that were in the sessions when the running Try began. */
    private final Set<Object> earlier = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    /** Those without a row at their last reload. They stay in the session of the caller. */
    private final Set<Object> deleted = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Object, CallerValues> lent = new IdentityHashMap<>();
    private final Map<Object, Reloaded> reloaded = new IdentityHashMap<>();
    private final Map<SharedSessionContractImplementor, AfterStatement> afterQueries = new IdentityHashMap<>(1);
    /** The words of the statements with which the Trys have written. */
    private final Set<String> written = new HashSet<>();
    /** The same without the statements of a flush, which name every column. */
    private final Set<String> updated = new HashSet<>();
    /** The columns that those statements compare with a parameter, as an optimistic lock does. */
    private final Set<String> compared = new HashSet<>();
    /** Null unless a plain query may return older rows than a locking one. */
    private @Nullable SnapshotAssociations snapshot;
    private Supplier<UsedFields> fields = () -> UsedFields.NONE;
    private Runnable restoreVersions = () -> {
    };
    private boolean isInTry;
    private boolean hasLocked;
    private boolean isReloading;

    private CallerEntities() {
    }

    public static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.LOAD, (event, type) -> {
            CallerEntities entities = reloading();
            Object found = event.getResult();
            if (entities != null && found != null && Hibernate.isInitialized(found)
                    && (LoadEventListener.GET.equals(type) || LoadEventListener.LOAD.equals(type))) {
                entities.onFind(event, Hibernate.unproxy(found), LoadEventListener.GET.equals(type));
            }
        });
        events.prependListeners(EventType.FLUSH_ENTITY, event -> {
            CallerEntities entities = OF_THREAD.get();
            if (entities != null) {
                entities.beforeUpdate(event.getEntity(), event.getEntityEntry(), event.getSession());
            }
        });
    }

    public static void beginTry(LocalTransaction caller, Supplier<UsedFields> fields, boolean isRepeatableRead) {
        CallerEntities entities = OF_THREAD.get();
        if (entities == null) {
            entities = new CallerEntities();
            OF_THREAD.set(entities);
            caller.enlist(ending -> OF_THREAD.remove());
        }
        RereadEntities.beforeSharingTry();
        entities.requireNoStaleChange();

        entities.fields = fields;
        entities.snapshot = isRepeatableRead ? new SnapshotAssociations(fields) : null;
        entities.isInTry = true;
        UnflushedChanges.beginTry(caller, fields);
        entities.restoreVersions = BranchVersions.lendToTry();
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries()).map(Map.Entry::getKey)
                    .forEach(entities.earlier::add);
        }
    }

    public static void beforeWriteOfTry(String sql) {
        CallerEntities entities = OF_THREAD.get();
        if (entities != null) {
            Set<String> words = SqlText.words(sql);
            entities.written.addAll(words);
            if (!OpenSessions.isFlushing()) {
                entities.updated.addAll(words);
                SqlText.comparedColumns(sql).forEach(entities.compared::add);
                SqlText.writtenTables(sql).forEach(entities.compared::add);
            }
        }
    }

    /** Called before a Try is accepted. */
    public static void requireNoFailure() {
        CallerEntities entities = OF_THREAD.get();
        if (entities != null) {
            entities.afterQueries.values().forEach(AfterStatement::requireNoFailure);
        }
    }

    public static void endTry() {
        CallerEntities entities = OF_THREAD.get();
        if (entities != null) {
            entities.isInTry = false;
            entities.lent.values().forEach(CallerValues::restore);
            entities.lent.clear();
            entities.restoreVersions.run();
            UnflushedChanges.endTry();
            entities.earlier.clear();
            entities.seen.clear();
            entities.deleted.clear();
            entities.hasLocked = false;
        }
    }

    /** Whether the statements of this thread are those of a reload. */
    public static boolean isReloading() {
        CallerEntities entities = OF_THREAD.get();
        return entities != null && entities.isReloading;
    }

    /** Null unless a Try may still get an entity that needs a reload. */
    private static @Nullable CallerEntities reloading() {
        CallerEntities entities = OF_THREAD.get();
        return entities == null || entities.earlier.isEmpty() || entities.isReloading ? null : entities;
    }

    /** Hibernate does not report the rows of a query that it has in its session. They are reloaded once the query has its locks. */
    public static void beforeStatement(String sql) {
        CallerEntities ofThread = OF_THREAD.get();
        if (ofThread != null && ofThread.isInTry && SqlText.mayChangeData(sql)) {
            beforeWriteOfTry(sql);
        }
        CallerEntities entities = reloading();
        if (entities == null || !SqlText.mayReturnRows(sql)) {
            return;
        }
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            if (!session.getPersistenceContextInternal().isFlushing()) {
                entities.afterQueries.computeIfAbsent(session, AfterStatement::new)
                        .run(() -> entities.reloadTables(sql, session));
            }
        }
    }

    /** @param mayBeMissing whether the result can be null, unlike a reference */
    private void onFind(LoadEvent event, Object found, boolean mayBeMissing) {
        SharedSessionContractImplementor session = event.getSession();
        EntityEntry entry = session.getPersistenceContextInternal().getEntry(found);
        if (snapshot != null && hasLocked && mayBeMissing && entry != null && earlier.contains(found)) {
            snapshot.requireLocked(entry);
        }
        // Hibernate runs no statement for a lock that it already holds.
        hasLocked |= !event.getLockOptions().getLockMode().lessThan(LockMode.UPGRADE_NOWAIT);
        reload(EntityGraph.from(List.of(found), session).stream().filter(node -> isDue(node.entity(), node.entry()))
                .toList(),
                entity -> true, session);
        // Otherwise it is still found, as by any bean: the caller may have deleted or hidden the row itself.
        if (mayBeMissing && entry != null && deleted.contains(found)
                && (hasLocked || ReachableTypes.isNamed(entry.getPersister(), updated))) {
            throw new OptimisticLockingFailureException("this Try finds " + entry.getEntityName() + " " + entry.getId()
                    + " in the session of its caller, but its row is deleted or hidden. Use a query, or call the branch before deleting the row");
        }
    }

    private void reloadTables(String sql, SharedSessionContractImplementor session) {
        if (session.getPersistenceContextInternal().isFlushing()) {
            return;
        }
        Set<String> words = SqlText.words(sql);
        boolean locks = SqlText.locks(sql);
        hasLocked |= locks;
        Set<EntityPersister> reachable = ReachableTypes.from(ReachableTypes.returnedBy(words, session.getFactory()),
                session.getFactory(),
                (persister, attribute) -> true);
        List<EntityGraph.Node> due = new ArrayList<>();
        Set<Object> lockedLate = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Object entity : earlier) {
            EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
            if (entry != null && entry.isExistsInDatabase() && reachable.contains(entry.getPersister())
                    && (locks || isDue(entity, entry))) {
                due.add(new EntityGraph.Node(entity, entry));
                if (seen.contains(entity) && ReachableTypes.isNamed(entry.getPersister(), words)) {
                    lockedLate.add(entity);
                }
            }
        }
        if (locks && snapshot != null && !due.isEmpty()) {
            snapshot.requireNoneLoaded(words, due, session);
        }
        reload(due, entity -> !lockedLate.contains(entity), session);
    }

    /** Nothing shows what the caller has changed in a read-only entity, so that is reloaded only for a lock, or after a Try has written its table. */
    private boolean isDue(Object entity, EntityEntry entry) {
        return earlier.contains(entity) && !seen.contains(entity)
                && (entry.getStatus() != Status.READ_ONLY || !entry.getPersister().isMutable()
                        || ReachableTypes.isNamed(entry.getPersister(), written)
                        || !entry.getLockMode().lessThan(LockMode.UPGRADE_NOWAIT));
    }

    /** @param mayBeOutdated false if the Try may have relied on the columns that it locks now. Another check then fails it if they have changed */
    private void reload(List<EntityGraph.Node> nodes, Predicate<Object> mayBeOutdated,
            SharedSessionContractImplementor session) {
        if (nodes.isEmpty()) {
            return;
        }
        isReloading = true;
        try (StoredCopies copies = new StoredCopies(session)) {
            copies.preload(nodes.stream().map(EntityGraph.Node::entry).toList());
            for (EntityGraph.Node node : nodes) {
                Object entity = node.entity();
                seen.add(entity);
                // The application may have refreshed or detached it.
                EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
                Object copy = entry == null ? null : copies.of(entry);
                if (entry != null && copy == null && (snapshot == null || isMissingNow(entry, session))) {
                    deleted.add(entity);
                } else {
                    deleted.remove(entity);
                }
                if (entry != null && copy != null && !EntityState.isSame(entity, copy, entry.getPersister(), session)
                        && (mayBeOutdated.test(entity) || !EntityState.isLoaded(entry)
                                || EntityState.outdatedAttribute(entry, copy, session).isEmpty())
                        && !differsOnlyUntilFlush(entity, entry, copy, session)) {
                    reload(entity, entry, copy, session);
                }
            }
        } finally {
            isReloading = false;
        }
    }

    private boolean differsOnlyUntilFlush(Object entity, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        return EntityState.isLoaded(entry) && EntityState.isChanged(entity, entry, session)
                && EntityState.outdatedAttribute(entry, copy, session).isEmpty()
                && (!hasLocked || EntityState.hasSameAssociations(entity, copy, entry.getPersister(), session));
    }

    /** A locking query of the caller may have found a row that is newer than the snapshot. */
    private static boolean isMissingNow(EntityEntry entry, SharedSessionContractImplementor session) {
        try (StoredCopies copies = new StoredCopies(session)) {
            return !entry.getPersister().isMutable() || copies.latestOf(entry) == null;
        }
    }

    private void reload(Object entity, EntityEntry entry, Object copy, SharedSessionContractImplementor session) {
        if (snapshot != null) {
            snapshot.requireCurrent(entity, entry, copy, session);
        }
        // A view may not support a lock.
        if (snapshot == null || !entry.getPersister().isMutable()) {
            takeOver(entity, entry, copy, session);
            return;
        }
        try (StoredCopies copies = new StoredCopies(session)) {
            Object latest = copies.latestOf(entry);
            if (latest != null) {
                takeOver(entity, entry, latest, session);
            }
        }
    }

    private void takeOver(Object entity, EntityEntry entry, Object copy, SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        BitSet differing = new BitSet();
        IntStream.range(0, persister.getPropertyTypes().length)
                .filter(i -> EntityState.isPlain(persister.getPropertyTypes()[i])
                        && !EntityState.hasSameAttribute(entity, copy, persister, i, session))
                .forEach(differing::set);
        if (!hasLocked && differing.stream().anyMatch(i -> ReachableTypes.isNamed(persister, i, compared))) {
            return;
        }
        // Assigning a reloaded value again is no update, so the optimistic lock would never be checked.
        boolean isVersionStale = EntityState.locksByValues(persister) && EntityState.isLoaded(entry)
                && EntityState.changedByOthers(entry, copy, session).stream()
                        .anyMatch(i -> !ReachableTypes.isNamed(persister, i, updated))
                || EntityState.hasOtherVersion(entry, copy)
                        && !ReachableTypes.isNamed(persister, EntityState.versionIndex(persister), updated);
        IntPredicate isReloaded = attribute -> !isVersionStale
                // Such code may copy the effect of its query into the entity.
                && !(isAssignedByTry(persister, attribute) && ReachableTypes.isNamed(persister, attribute, updated))

                && !EntityState.isStoredLessExactly(entity, copy, persister, attribute)
                && isWrittenByParticipants(persister, attribute);
        // A Try must not combine values that the row never had together.
        boolean needsWholeRow = hasLocked || differing.stream().anyMatch(isReloaded);
        CallerValues ofCaller = lent.computeIfAbsent(entity, first -> new CallerValues(entity, entry, session));
        if (entry.getStatus() == Status.READ_ONLY) {
            ofCaller.reloadWith(
                    () -> EntityState.copyPlainValues(copy, entity, persister, isReloaded.and(differing::get)));
            requireCurrentInputs(entity, entry, copy, session, needsWholeRow, attribute -> true);
        } else if (EntityState.isLoaded(entry)) {
            BitSet attributes = EntityState.changedByOthers(entry, copy, session);
            BitSet unflushed = EntityState.changedHere(entity, entry, session);
            ofCaller.reloadWith(() -> EntityState.merge(entity, entry, copy, session, isReloaded));
            ofCaller.keepReloaded(attribute -> isAssignedByTry(persister, attribute));
            requireCurrentInputs(entity, entry, copy, session, needsWholeRow,
                    attribute -> attributes.get(attribute)
                            || differing.get(attribute) && !unflushed.get(attribute)
                                    && isAssignedByTry(persister, attribute) && mayBeWritten(persister, attribute)
                            || !unflushed.get(attribute) && persister.getPropertyTypes()[attribute].isAssociationType()
                                    && !EntityState.isChangedCollection(persister.getValue(entity, attribute),
                                            persister.getPropertyTypes()[attribute], session));
            Reloaded previous = markOf(entity, entry);
            if (previous != null) {
                attributes.or(previous.attributes());
            }
            reloaded.put(entity, new Reloaded(entry, attributes));
        }
    }

    private boolean isAssignedByTry(EntityPersister persister, int attribute) {
        return fields.get().alone().assigns(persister.getMappedClass(), persister.getPropertyNames()[attribute],
                persister.getPropertyTypes()[attribute].getReturnedClass());
    }

    /** It includes what the database derives from such writes. */
    private boolean isWrittenByParticipants(EntityPersister persister, int attribute) {
        String name = persister.getPropertyNames()[attribute];

        return hasLocked && fields.get().assigns(persister.getMappedClass(), name,
                persister.getPropertyTypes()[attribute].getReturnedClass())
                || ReachableTypes.isNamed(persister, attribute, updated)
                || hasLocked && Timestamps.marksModification(persister, attribute)
                || (!persister.isMutable() || !persister.getPropertyUpdateability()[attribute])
                        && (hasLocked || !written.isEmpty());
    }

    /** Without a lock, the Try could as well have read a row before another transaction changed it. It must still see the earlier Trys. */
    private void requireCurrentInputs(Object entity, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session, boolean needsWholeRow, IntPredicate mayBeStale) {
        EntityPersister persister = entry.getPersister();
        for (int i = 0; i < persister.getPropertyTypes().length; i++) {
            String name = persister.getPropertyNames()[i];
            if (mayBeStale.test(i) && (needsWholeRow || mayBeWritten(persister, i))
                    && fields.get().uses(persister.getMappedClass(), name)
                    && EntityState.hasOtherData(entity, copy, persister, i, session)) {
                throw new OptimisticLockingFailureException("this Try uses " + name + " of " + entry.getEntityName()
                        + " " + entry.getId()
                        + ", which its caller or an earlier Try has loaded, and which differs from the database. Load the entity after the"
                        + " Try or with a lock, and keep both sides of an association complete");
            }
        }
    }

    private boolean mayBeWritten(EntityPersister persister, int attribute) {
        return persister.getPropertyTypes()[attribute] instanceof CollectionType collection
                ? Stream.of(persister.getFactory().getMappingMetamodel().getCollectionDescriptor(collection.getRole())
                        .getCollectionSpaces()).map(SqlText::tableName).anyMatch(written::contains)
                : ReachableTypes.isNamed(persister, attribute, updated);
    }

    @SuppressWarnings("ReferenceEquality") // a refresh replaces the entry
    private @Nullable Reloaded markOf(Object entity, EntityEntry entry) {
        Reloaded mark = reloaded.get(entity);
        return mark != null && mark.entry() == entry ? mark : null;
    }

    private void requireNoStaleChange() {
        OpenSessions.ofThread().forEach(session -> StaleEntities.loadedBy(session).forEach((entity, entry) -> {
            RevertedColumns.requireNone(entity, entry, session);
            beforeUpdate(entity, entry, session);
        }));
    }

    private void beforeUpdate(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        Reloaded mark = markOf(entity, entry);
        if (mark == null || !EntityState.isLoaded(entry) || !EntityState.isChanged(entity, entry, session)) {
            return;
        }
        if (!isInTry && UnflushedChanges.ownAttributes(entity, entry, session).intersects(mark.attributes())) {
            throw new OptimisticLockingFailureException(entry.getEntityName() + " " + entry.getId()
                    + " has changed in the database since this transaction loaded it, and a Try has reloaded it. Saving"
                    + " it could erase that change: refresh the entity before you compute its new values");
        }
    }
}

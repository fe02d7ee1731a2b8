package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.analysis.UsedFields;
import io.holdfast.spring.internal.jdbc.SqlText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.LockMode;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;

/**
 * Refuses a Try that uses an attribute which differs from the database. Without a lock, the Try could as well have read the row before another
 * transaction changed it, so only the writes of branches count then. Belongs to the transaction of a caller.
 */
final class OutdatedInputs {
    /** The words of the statements with which the Trys have written. */
    private final Set<String> written = new HashSet<>();
    /** The same without the statements of a flush, which name every column. */
    private final Set<String> updated = new HashSet<>();
    private final Set<Object> deleted = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> comparedSinceLock = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<Finding> findings = new ArrayList<>(0);
    private Supplier<UsedFields> fields = () -> UsedFields.NONE;
    private @Nullable RuntimeException refusal;
    private boolean isRepeatableRead;
    private boolean hasLocked;
    private boolean hasUnknownWrites;

    private record Finding(EntityGraph.Node node, String attribute, SharedSessionContractImplementor session) {
        /** Until a refresh or another load replaces the entry. The Try can still use an entity that it has only detached. */
        boolean stillApplies() {
            PersistenceContext managed = session.getPersistenceContextInternal();
            Object current = managed.getEntity(node.entry().getEntityKey());
            return current == null || node.entry().equals(managed.getEntry(current));
        }

        RuntimeException refusal() {
            return new OptimisticLockingFailureException("this Try uses " + attribute + " of "
                    + node.entry().getEntityName() + " " + node.entry().getId()
                    + ", which was already in the session of its caller, and which differs from the database. Refresh the entity in the"
                    + " Try, or lock it where it is first loaded. Under open-in-view, call clear() between two transactions. Keep both sides of an association complete");
        }
    }

    void beginTry(Supplier<UsedFields> used, boolean readsSnapshot) {
        fields = used;
        isRepeatableRead = readsSnapshot;
        hasLocked = false;
        deleted.clear();
        findings.clear();
        comparedSinceLock.clear();
    }

    void afterLock() {
        hasLocked = true;
        comparedSinceLock.clear();
    }

    boolean hasLocked() {
        return hasLocked;
    }

    boolean hasLockedSinceComparing(Object entity) {
        return hasLocked && !comparedSinceLock.contains(entity);
    }

    /** A stored routine, or a branch of an earlier transaction, may have changed any row. */
    void afterUnknownWrites() {
        hasUnknownWrites = true;
    }

    void beforeWrite(String sql, boolean isFlush) {
        requireNone();
        Set<String> words = SqlText.words(sql);
        written.addAll(words);
        if (!isFlush) {
            updated.addAll(words);
        }
    }

    /** The Try may refresh an outdated entity until it writes or ends. */
    void requireNone() {
        if (refusal == null) {
            refusal = findings.stream().filter(Finding::stillApplies).findFirst().map(Finding::refusal).orElse(null);
        }
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Without a lock or update query, the entity is still found, as by any bean: the caller may have deleted or hidden the row itself. */
    void requireRow(Object entity, EntityEntry entry) {
        if (deleted.contains(entity)
                && (hasLocked || hasUnknownWrites || ReachableTypes.isNamed(entry.getPersister(), updated))) {
            refusal = new OptimisticLockingFailureException("this Try finds " + entry.getEntityName() + " "
                    + entry.getId()
                    + " in the session of its caller, but its row is deleted or hidden. Use a query, or call the branch before deleting the row");
            throw refusal;
        }
    }

    void compare(List<EntityGraph.Node> nodes, SharedSessionContractImplementor session) {
        List<EntityGraph.Node> due = nodes.stream().filter(node -> isDue(node.entry())).toList();
        if (due.isEmpty()) {
            return;
        }
        try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
            copies.preload(due.stream().map(EntityGraph.Node::entry).toList());
            for (EntityGraph.Node node : due) {
                comparedSinceLock.add(node.entity());
                compare(node, copies.of(node.entry()), session);
            }
        }
    }

    /** Nothing shows what the caller has changed in a read-only entity, so that is compared only for its own lock or table. */
    private boolean isDue(EntityEntry entry) {
        if (entry.getStatus() == Status.READ_ONLY && entry.getPersister().isMutable()) {
            return hasUnknownWrites || ReachableTypes.isNamed(entry.getPersister(), written)
                    || !entry.getLockMode().lessThan(LockMode.UPGRADE_NOWAIT);
        }
        return (entry.getStatus() == Status.READ_ONLY || EntityState.isLoaded(entry))
                && (hasLocked || hasUnknownWrites || !written.isEmpty());
    }

    private void compare(EntityGraph.Node node, @Nullable Object copy, SharedSessionContractImplementor session) {
        // A locking query of the caller may have found a row that is newer than the snapshot. A view may not support a lock.
        if (isRepeatableRead && node.entry().getPersister().isMutable()
                && (copy == null || outdatedAttribute(node, copy, session).isPresent())) {
            try (StoredCopies copies = StoredCopies.withoutCallbacks(session)) {
                note(node, copies.latestOf(node.entry()), session);
            }
        } else {
            note(node, copy, session);
        }
    }

    private void note(EntityGraph.Node node, @Nullable Object copy, SharedSessionContractImplementor session) {
        if (copy == null) {
            deleted.add(node.entity());
        } else {
            deleted.remove(node.entity());
            outdatedAttribute(node, copy, session).ifPresent(name -> findings.add(new Finding(node, name, session)));
        }
    }

    private Optional<String> outdatedAttribute(EntityGraph.Node node, Object copy,
            SharedSessionContractImplementor session) {
        EntityPersister persister = node.entry().getPersister();
        String[] names = persister.getPropertyNames();
        return IntStream.range(0, names.length)
                .filter(i -> fields.get().uses(persister.getMappedClass(), names[i]))
                .filter(i -> hasLocked || hasUnknownWrites || mayBeWritten(persister, i))
                .filter(i -> !EntityState.isLoaded(node.entry()) || mayHaveChangedInDatabase(node, copy, i, session))
                .filter(i -> EntityState.hasOtherData(node.entity(), copy, persister, i, session))
                .mapToObj(i -> names[i]).findFirst();
    }

    /** An unflushed change differs from the database too. */
    private boolean mayHaveChangedInDatabase(EntityGraph.Node node, Object copy, int attribute,
            SharedSessionContractImplementor session) {
        EntityPersister persister = node.entry().getPersister();
        Type type = persister.getPropertyTypes()[attribute];
        if (type instanceof CollectionType
                && persister.getValue(node.entity(), attribute) instanceof PersistentCollection<?> own
                && StaleLists.awaitsInsert(own, session) && !mayBeWritten(persister, attribute)) {
            return false;
        }
        if (type instanceof CollectionType collection) {
            return (hasLocked || mayBeWritten(persister, attribute)
                    || !FilteredFetches.mayBePartial(collection, session))
                    && !EntityState.isChangedCollection(persister.getValue(node.entity(), attribute), type, session);
        }
        return !persister.getPropertyUpdateability()[attribute] || mayBeWritten(persister, attribute)
                ? EntityState.isStale(node.entry(), attribute, StoredCopies.rowOf(copy, persister), session)
                : EntityState.changedByOthers(node.entry(), copy, session).get(attribute);
    }

    /** By a Try. It includes what the database derives from such writes. */
    private boolean mayBeWritten(EntityPersister persister, int attribute) {
        if (persister.getPropertyTypes()[attribute] instanceof CollectionType collection) {
            return Stream.of(persister.getFactory().getMappingMetamodel().getCollectionDescriptor(collection.getRole())
                    .getCollectionSpaces()).map(SqlText::tableName).anyMatch(written::contains);
        }
        return ReachableTypes.isNamed(persister, attribute, updated)
                || !written.isEmpty() && !(persister.isMutable() && persister.getPropertyUpdateability()[attribute]);
    }
}

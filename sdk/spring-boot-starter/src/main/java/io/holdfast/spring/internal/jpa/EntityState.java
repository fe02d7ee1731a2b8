package io.holdfast.spring.internal.jpa;

import java.util.BitSet;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.TransientObjectException;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Compares and merges the three states of a managed entity: as it is, as its session has loaded it, and as a {@link StoredCopies copy} has it. */
public final class EntityState {

    private EntityState() {
    }

    /** Whether the entity is writable and has a row. */
    public static boolean isLoaded(EntityEntry entry) {
        return entry.getStatus() == Status.MANAGED && entry.isExistsInDatabase() && entry.getLoadedState() != null;
    }

    public static boolean isChanged(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        Object[] values = entry.getPersister().getValues(entity);
        Type[] types = entry.getPersister().getPropertyTypes();
        for (int i = 0; i < values.length; i++) {
            if (isChangedCollection(values[i], types[i], session)) {
                return true;
            }
        }
        return changedHere(entity, entry, session).stream().anyMatch(
                i -> !isPlain(types[i]) || !hasSameContent(types[i], values[i], entry.getLoadedState()[i], session));
    }

    static boolean isChangedCollection(@Nullable Object value, Type type, SharedSessionContractImplementor session) {
        return type.isCollectionType() && value != null
                && !(value instanceof PersistentCollection<?> collection && !isChanged(collection, type, session))
                || EmbeddedCollection.in(type, value, session).stream()
                        .anyMatch(part -> isChangedCollection(part.value(), part.type(), session));
    }

    /** A change to an element in place does not mark its collection. */
    static boolean isChanged(PersistentCollection<?> collection, Type type,
            SharedSessionContractImplementor session) {
        if (collection.isDirty()) {
            return true;
        }
        Object snapshot = collection.wasInitialized() && collection.getRole() != null
                ? AttributeContent.snapshotOf(collection)
                : null;
        return snapshot != null
                && !collection.equalsSnapshot(
                        session.getFactory().getMappingMetamodel().getCollectionDescriptor(collection.getRole()))
                && !hasSameContent(type, collection, snapshot, session);
    }

    public static boolean isSame(Object entity, Object copy, EntityPersister persister,
            SharedSessionContractImplementor session) {
        return isSame(entity, copy, persister, session, type -> true);
    }

    public static boolean hasSameAssociations(Object entity, Object copy, EntityPersister persister,
            SharedSessionContractImplementor session) {
        return isSame(entity, copy, persister, session, Type::isAssociationType);
    }

    private static boolean isSame(Object entity, Object copy, EntityPersister persister,
            SharedSessionContractImplementor session, Predicate<Type> isCompared) {
        Type[] types = persister.getPropertyTypes();
        return IntStream.range(0, types.length)
                .allMatch(i -> !isCompared.test(types[i]) || hasSameAttribute(entity, copy, persister, i, session));
    }

    /** A collection that is not loaded counts as the same. */
    static boolean hasSameAttribute(Object entity, Object copy, EntityPersister persister, int attribute,
            SharedSessionContractImplementor session) {
        Type type = persister.getPropertyTypes()[attribute];
        Object value = persister.getValue(entity, attribute);
        Object stored = persister.getValue(copy, attribute);
        if (type.isCollectionType()) {
            if (!Hibernate.isInitialized(value)) {
                return true;
            }
            Hibernate.initialize(stored);
        }
        return hasSameContent(type, value, stored, session) && !EmbeddedCollection.anyDiffers(type, value, stored,
                session, (own, other) -> !hasSameContent(own.type(), own.value(), other.value(), session));
    }

    /** Whether an attribute differs from that of the copy, other than by a normalized value or a modification time. */
    static boolean hasOtherData(Object entity, Object copy, EntityPersister persister, int attribute,
            SharedSessionContractImplementor session) {
        Object value = persister.getValue(entity, attribute);
        Object stored = persister.getValue(copy, attribute);
        return !hasSameAttribute(entity, copy, persister, attribute, session)
                && !StoredValues.isNormalized(value, stored)
                && !Timestamps.isModificationTime(persister, attribute, value, stored);
    }

    /** Whether its loaded values are its optimistic lock, which a reload would therefore release. */
    static boolean locksByValues(EntityPersister persister) {
        return persister.optimisticLockStyle().isAllOrDirty();
    }

    static boolean hasOtherVersion(EntityEntry entry, Object copy) {
        EntityPersister persister = entry.getPersister();
        return persister.isVersioned()
                && !persister.getVersionType().isEqual(entry.getVersion(), persister.getVersion(copy));
    }

    /** The name of an updatable attribute, other than a collection, that has changed in the database since the entity was loaded. */
    public static Optional<String> staleAttribute(EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        Object[] stored = StoredCopies.rowOf(copy, persister);
        return IntStream.range(0, stored.length)
                .filter(i -> isStale(entry, i, stored, session) && wouldOverwrite(entry, i, stored))
                .mapToObj(i -> persister.getPropertyNames()[i]).findFirst();
    }

    /** As {@link #staleAttribute}, for code that reads the entity. It includes formulas and read-only columns, other than times and defaults. */
    public static Optional<String> outdatedAttribute(EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        Object[] stored = StoredCopies.rowOf(copy, persister);
        return IntStream.range(0, stored.length)
                .filter(i -> isStale(entry, i, stored, session) && (wouldOverwrite(entry, i, stored)
                        || !persister.getPropertyUpdateability()[i] && entry.getLoadedState()[i] != null
                                && !mayBeGenerated(entry.getLoadedState()[i], stored[i])))
                .mapToObj(i -> persister.getPropertyNames()[i]).findFirst();
    }

    /** The updatable attributes that another statement has changed since the entity was loaded. */
    static BitSet changedByOthers(EntityEntry entry, Object copy, SharedSessionContractImplementor session) {
        Object[] stored = StoredCopies.rowOf(copy, entry.getPersister());
        @Nullable
        Object[] loaded = entry.getLoadedState();
        BitSet changed = new BitSet();
        IntStream.range(0, stored.length)
                .filter(i -> isStale(entry, i, stored, session) && wouldOverwrite(entry, i, stored)
                        && !StoredValues.isNormalized(loaded[i], stored[i])
                        && !Timestamps.isModificationTime(entry.getPersister(), i, loaded[i], stored[i])
                        && !isOwnValue(entry, i, stored[i]))
                .forEach(changed::set);
        return changed;
    }

    /** The attributes that the application has changed since the entity was loaded. */
    static BitSet changedHere(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        Object[] values = entry.getPersister().getValues(entity);
        BitSet changed = new BitSet();
        try {
            Stream.ofNullable(entry.getPersister().findDirty(values, entry.getLoadedState(), entity, session))
                    .flatMapToInt(IntStream::of).forEach(changed::set);
        } catch (TransientObjectException notCascadedYet) {
            Type[] types = entry.getPersister().getPropertyTypes();
            IntStream.range(0, types.length).filter(i -> !types[i].isSame(entry.getLoadedState()[i], values[i]))
                    .forEach(changed::set);
        }
        return changed;
    }

    /** As {@link #staleAttribute}, except for a version and what the database may have generated: the current time or a default. */
    static boolean wouldRestoreValue(EntityEntry entry, Object copy, SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        Object[] stored = StoredCopies.rowOf(copy, persister);
        return IntStream.range(0, stored.length)
                .filter(i -> !Timestamps.isModificationTime(persister, i, entry.getLoadedState()[i], stored[i])
                        && persister.getPropertyInsertability()[i]
                        && !(persister.isVersioned() && i == versionIndex(persister)))
                .anyMatch(i -> isStale(entry, i, stored, session) && wouldOverwrite(entry, i, stored));
    }

    /**
     * Takes over the stored attributes that the application has not changed; a refresh would discard unsaved changes, also by cascade. Returns
     * false if an update of the entity would still overwrite a stored value. The entity keeps its version, and the exact values that it has written.
     */
    static boolean merge(Object entity, EntityEntry entry, Object copy, SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        @Nullable
        Object[] loaded = entry.getLoadedState();
        Object[] values = persister.getValues(entity);
        Object[] stored = StoredCopies.rowOf(copy, persister);
        Type[] types = persister.getPropertyTypes();
        boolean isComplete = true;
        for (int i = 0; i < types.length; i++) {
            if (!isStale(entry, i, stored, session) || persister.isVersioned() && i == versionIndex(persister)
                    || StoredValues.isPadded(loaded[i], stored[i]) || StoredValues.isLessExact(loaded[i], stored[i])) {
                continue;
            }
            if (isPlain(types[i]) && hasSameContent(types[i], loaded[i], values[i], session)) {
                persister.setValue(entity, i, persister.getValue(copy, i));
                loaded[i] = types[i].deepCopy(stored[i], session.getFactory());
            } else {
                isComplete &= !wouldOverwrite(entry, i, stored) || isOwnValue(entry, i, stored[i]);
            }
        }
        return isComplete;
    }

    /**
     * No other transaction can have changed a row that this one has written. The database may have normalized the value, for example by
     * formatting JSON. A number or association is still compared, because a trigger may have changed it.
     */
    private static boolean isOwnValue(EntityEntry entry, int attribute, @Nullable Object stored) {
        Object written = entry.getLoadedState()[attribute];
        if (entry.getLockMode() != LockMode.WRITE || !isPlain(entry.getPersister().getPropertyTypes()[attribute])) {
            return false;
        }
        if ((written instanceof Double || written instanceof Float) && stored instanceof Number rounded) {
            // To cents, or to the six digits that MariaDB returns of a float.
            double exact = ((Number) written).doubleValue();
            return Math.abs(exact - rounded.doubleValue()) <= Math.max(0.005,
                    written instanceof Float ? Math.abs(exact) * 1e-6 : 0);
        }
        // The trigger of a local Try can write text too.
        return CallerEntities.areShared()
                ? StoredValues.isReformatted(written, stored)
                : written == null || written instanceof String;
    }

    static void setVersion(Object entity, EntityEntry entry, Object version) {
        LockMode lock = entry.getLockMode();
        entry.forceLocked(entity, version);
        entry.setLockMode(lock);
    }

    static int versionIndex(EntityPersister persister) {
        return persister.getVersionMapping().getVersionAttribute().getStateArrayPosition();
    }

    static boolean isStale(EntityEntry entry, int attribute, Object[] stored,
            SharedSessionContractImplementor session) {
        Type type = entry.getPersister().getPropertyTypes()[attribute];
        return !type.isCollectionType() && !entry.getPersister().getPropertyLaziness()[attribute]
                && (!hasSameContent(type, entry.getLoadedState()[attribute], stored[attribute], session)
                        || EmbeddedCollection.anyDiffers(type, entry.getLoadedState()[attribute], stored[attribute],
                                session,
                                (own, other) -> own.value() instanceof PersistentCollection<?> loaded
                                        && !StaleLists.awaitsInsert(loaded, session)
                                        && !hasSameContent(own.type(), AttributeContent.snapshotOf(loaded),
                                                other.value(), session)));
    }

    private static boolean wouldOverwrite(EntityEntry entry, int staleAttribute, Object[] stored) {
        return entry.getPersister().getPropertyUpdateability()[staleAttribute]
                && !StoredValues.isRounded(entry.getLoadedState()[staleAttribute], stored[staleAttribute])
                && !StoredValues.isPadded(entry.getLoadedState()[staleAttribute], stored[staleAttribute]);
    }

    /** Whether the stored value may differ without another writer having changed the data. Any writer may set the current time. */
    static boolean mayBeGenerated(@Nullable Object before, @Nullable Object stored) {
        return Timestamps.isTouched(before, stored) || StoredValues.isNormalized(before, stored);
    }

    /** A changed collection causes an update of its owner only to increment a version. */
    static boolean updatesRow(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        return isChanged(entity, entry, session)
                && (entry.getPersister().isVersioned() || !changedHere(entity, entry, session).isEmpty());
    }

    /** Hibernate takes a value without {@code equals} for changed, even if it was only read. */
    private static boolean hasSameContent(Type type, @Nullable Object value, @Nullable Object other,
            SharedSessionContractImplementor session) {
        return AttributeContent.of(type, value, session).equals(AttributeContent.of(type, other, session));
    }

    /** Without associations. */
    static boolean isPlain(Type type) {
        return type instanceof BasicType
                || type instanceof CompositeType embedded
                        && Stream.of(embedded.getSubtypes()).allMatch(EntityState::isPlain);
    }
}

package io.holdfast.spring;

import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityNotFoundException;
import jakarta.persistence.PersistenceException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.orm.jpa.EntityManagerHolder;

/**
 * Reloads the entities of a session that outlives a global transaction, as that of {@code spring.jpa.open-in-view} does. Branches write through
 * sessions of their own. Hibernate updates all columns of an entity, so a later write of a stale one would erase what they have committed.
 */
final class StaleEntities {

    private static final Logger LOG = LoggerFactory.getLogger(StaleEntities.class);

    private record Loaded(Object entity, EntityEntry entry) {}

    private StaleEntities() {
    }

    /** @param resources what Spring has bound to the thread, which has no database transaction */
    static void reload(Collection<Object> resources) {
        sessions(resources).forEach(manager -> reload(manager, true));
    }

    /** As {@link #reload}, but a session with unsaved changes is cleared, as Spring does after a rollback. */
    static void discardChanges(Collection<Object> resources) {
        sessions(resources).forEach(manager -> reload(manager, false));
    }

    /** Whether a session has loaded entities. */
    static boolean arePossible(Collection<Object> resources) {
        return sessions(resources).stream().anyMatch(manager -> manager.getDelegate() instanceof Session session
                && session.getStatistics().getEntityCount() > 0);
    }

    static boolean haveChanges(Collection<Object> resources) {
        return sessions(resources).stream().map(EntityManager::getDelegate)
                .anyMatch(delegate -> delegate instanceof SharedSessionContractImplementor session
                        && Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
                                .anyMatch(one -> isLoaded(one.getValue())
                                        && isChanged(one.getKey(), one.getValue(), session)));
    }

    /** The entities of a session that have a row. */
    static Map<Object, EntityEntry> loadedBy(SharedSessionContractImplementor session) {
        Map<Object, EntityEntry> entities = new IdentityHashMap<>();
        Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
                .filter(one -> isLoaded(one.getValue())).forEach(one -> entities.put(one.getKey(), one.getValue()));
        return entities;
    }

    private static boolean isLoaded(EntityEntry entry) {
        return entry.getStatus() == Status.MANAGED && entry.isExistsInDatabase() && entry.getLoadedState() != null;
    }

    private static List<EntityManager> sessions(Collection<Object> resources) {
        return resources.stream().filter(EntityManagerHolder.class::isInstance)
                .map(holder -> ((EntityManagerHolder) holder).getEntityManager()).filter(EntityManager::isOpen)
                .toList();
    }

    private static void reload(EntityManager manager, boolean keepsChanges) {
        SharedSessionContractImplementor session;
        try {
            session = manager.unwrap(SharedSessionContractImplementor.class);
        } catch (PersistenceException notOfHibernate) {
            return;
        }
        try {
            List<Loaded> loaded = new ArrayList<>();
            boolean hasChanges = false;
            for (Map.Entry<Object, EntityEntry> one : session.getPersistenceContextInternal()
                    .reentrantSafeEntityEntries()) {
                EntityEntry entry = one.getValue();
                if (isLoaded(entry)) {
                    loaded.add(new Loaded(one.getKey(), entry));
                    hasChanges |= isChanged(one.getKey(), entry, session);
                } else {
                    hasChanges |= entry.getStatus() != Status.READ_ONLY;
                }
            }
            // From copies in another session, because Hibernate's own snapshot omits embedded values.
            try (Session other = ((Session) session).sessionWithOptions().connection().openSession()) {
                other.setCacheMode(CacheMode.IGNORE);
                reload(loaded, manager, session, other,
                        !hasChanges ? null : keepsChanges ? UnsavedChanges.watch(session) : new UnsavedChanges());
            }
            if (hasChanges && !keepsChanges) {
                // After the reload, because the request may still merge these entities.
                manager.clear();
                LOG.error(
                        "A global transaction was cancelled while this request had unsaved entity changes. Its entities"
                                + " are detached, as after a rollback: those changes and later ones need a save");
            }
        } catch (RuntimeException e) {
            // The outcome is final, and has to reach the caller.
            LOG.warn("The entities of this request could not be reloaded after a transaction, and are detached", e);
            manager.clear();
        }
    }

    /** @param changes null if the session has none */
    private static void reload(List<Loaded> loaded, EntityManager manager, SharedSessionContractImplementor session,
            EntityManager other, @Nullable UnsavedChanges changes) {
        ReplacedAttributes replaced = new ReplacedAttributes(session);
        List<Object> stale = new ArrayList<>();
        for (Loaded one : loaded) {
            EntityPersister persister = one.entry().getPersister();
            Object copy = Hibernate.unproxy(other.find(persister.getMappedClass(), one.entry().getId()));
            if (changes == null || !persister.hasCascades() && !isChanged(one.entity(), one.entry(), session)) {
                if (copy == null || !isSame(one.entity(), copy, persister, session)) {
                    stale.add(one.entity());
                }
            } else if (copy == null || !merge(one.entity(), one.entry(), copy, session, changes)) {
                changes.refuseFlushIf(one.entry().getEntityName(),
                        () -> manager.contains(one.entity()) && isChanged(one.entity(), one.entry(), session));
            }
        }
        if (!stale.isEmpty()) {
            loaded.forEach(one -> replaced.note(one.entity(), one.entry().getPersister()));
            stale.forEach(entity -> refresh(entity, manager, session));
            replaced.watch();
        }
    }

    private static boolean isSame(Object entity, Object copy, EntityPersister persister,
            SharedSessionContractImplementor session) {
        Object[] values = persister.getValues(entity);
        Object[] stored = persister.getValues(copy);
        Type[] types = persister.getPropertyTypes();
        for (int i = 0; i < types.length; i++) {
            if (types[i].isCollectionType()) {
                if (!Hibernate.isInitialized(values[i])) {
                    continue;
                }
                Hibernate.initialize(stored[i]);
            }
            if (!hasSameContent(types[i], values[i], stored[i], session)) {
                return false;
            }
        }
        return true;
    }

    /** A change to an element in place does not mark its collection. */
    private static boolean isChanged(PersistentCollection<?> collection, Type type,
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

    private static boolean isChanged(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        Object[] values = entry.getPersister().getValues(entity);
        Type[] types = entry.getPersister().getPropertyTypes();
        for (int i = 0; i < values.length; i++) {
            if (types[i].isCollectionType() && values[i] != null
                    && !(values[i] instanceof PersistentCollection<?> collection
                            && !isChanged(collection, types[i], session))) {
                return true;
            }
        }
        int[] dirty = entry.getPersister().findDirty(values, entry.getLoadedState(), entity, session);
        return dirty != null && IntStream.of(dirty).anyMatch(
                i -> !isPlain(types[i]) || !hasSameContent(types[i], values[i], entry.getLoadedState()[i], session));
    }

    /** Hibernate takes a value without {@code equals} for changed, even if it was only read. */
    private static boolean hasSameContent(Type type, @Nullable Object value, @Nullable Object other,
            SharedSessionContractImplementor session) {
        return AttributeContent.of(type, value, session).equals(AttributeContent.of(type, other, session));
    }

    private static void refresh(Object entity, EntityManager manager, SharedSessionContractImplementor session) {
        try {
            if (manager.contains(entity)) {
                manager.refresh(entity);
            }
        } catch (EntityNotFoundException deleted) {
            HiddenEntities.detaching(entity, session);
            manager.detach(entity);
        }
    }

    /**
     * Takes over the stored attributes that the request has not changed; a refresh would discard unsaved changes, also by cascade. Returns false
     * if an update of the entity would still overwrite a stored value. An entity with a newer version is left to its optimistic lock;
     * an update query does not increment the version.
     */
    private static boolean merge(Object entity, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session,
            UnsavedChanges changes) {
        EntityPersister persister = entry.getPersister();
        if (persister.isVersioned()
                && !persister.getVersionType().isEqual(entry.getVersion(), persister.getVersion(copy))) {
            return true;
        }
        Object[] stored = persister.getValues(copy);
        StaleLists.watch(entity, entry, stored, session, changes);
        return merge(entity, entry, stored, session);
    }

    private static boolean merge(Object entity, EntityEntry entry, Object[] stored,
            SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        @Nullable
        Object[] loaded = entry.getLoadedState();
        Object[] values = persister.getValues(entity);
        Type[] types = persister.getPropertyTypes();
        boolean isComplete = true;
        for (int i = 0; i < types.length; i++) {
            if (types[i].isCollectionType() || !types[i].isDirty(loaded[i], stored[i], session)) {
                continue;
            }
            if (isPlain(types[i]) && !types[i].isDirty(loaded[i], values[i], session)) {
                persister.setValue(entity, i, stored[i]);
                loaded[i] = types[i].deepCopy(stored[i], session.getFactory());
            } else {
                isComplete = false;
            }
        }
        return isComplete;
    }

    /** Without associations. */
    private static boolean isPlain(Type type) {
        return type instanceof BasicType
                || type instanceof CompositeType embedded
                        && Stream.of(embedded.getSubtypes()).allMatch(StaleEntities::isPlain);
    }
}

package io.holdfast.spring.internal.jpa;

import io.holdfast.client.internal.caller.Fingerprint;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityNotFoundException;
import jakarta.persistence.PersistenceException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.orm.jpa.EntityManagerHolder;

/**
 * Reloads the entities of a session that outlives a global transaction, as that of {@code spring.jpa.open-in-view} does. Branches write through
 * sessions of their own. Hibernate updates all columns of an entity, so a later write of a stale one would erase what they have committed.
 */
public final class StaleEntities {

    private static final Logger LOG = LoggerFactory.getLogger(StaleEntities.class);

    private record Loaded(Object entity, EntityEntry entry) {}

    private StaleEntities() {
    }

    /**
     * @param resources what Spring has bound to the thread, which has no database transaction
     * @param gid of the branches that have run
     */
    public static void reload(Collection<Object> resources, String gid) {
        sessions(resources).forEach(manager -> reload(manager, true, gid));
    }

    /** As {@link #reload}, but a session with unsaved changes is cleared, as Spring does after a rollback. */
    public static void discardChanges(Collection<Object> resources, String gid) {
        sessions(resources).forEach(manager -> reload(manager, false, gid));
    }

    /** Whether a session has loaded entities. */
    public static boolean arePossible(Collection<Object> resources) {
        return sessions(resources).stream().anyMatch(manager -> manager.getDelegate() instanceof Session session
                && session.getStatistics().getEntityCount() > 0);
    }

    public static boolean haveChanges(Collection<Object> resources) {
        return sessions(resources).stream().map(EntityManager::getDelegate)
                .anyMatch(delegate -> delegate instanceof SharedSessionContractImplementor session
                        && hasChanges(session));
    }

    private static boolean hasChanges(SharedSessionContractImplementor session) {
        return loadedBy(session).entrySet().stream()
                .anyMatch(one -> EntityState.isChanged(one.getKey(), one.getValue(), session));
    }

    /** The entities of a session that have a row. */
    static Map<Object, EntityEntry> loadedBy(SharedSessionContractImplementor session) {
        Map<Object, EntityEntry> entities = new IdentityHashMap<>();
        Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
                .filter(one -> EntityState.isLoaded(one.getValue()))
                .forEach(one -> entities.put(one.getKey(), one.getValue()));
        return entities;
    }

    static List<EntityManager> sessions(Collection<Object> resources) {
        return resources.stream().filter(EntityManagerHolder.class::isInstance)
                .map(holder -> ((EntityManagerHolder) holder).getEntityManager()).filter(EntityManager::isOpen)
                .toList();
    }

    private static void reload(EntityManager manager, boolean keepsChanges, String gid) {
        SharedSessionContractImplementor session;
        try {
            session = manager.unwrap(SharedSessionContractImplementor.class);
        } catch (PersistenceException notOfHibernate) {
            return;
        }
        List<Loaded> loaded = new ArrayList<>();
        Runnable keepVersions = BranchVersions.beforeRefresh(session, gid);
        try (StoredCopies other = new StoredCopies(session)) {
            boolean hasChanges = false;
            for (Map.Entry<Object, EntityEntry> one : session.getPersistenceContextInternal()
                    .reentrantSafeEntityEntries()) {
                EntityEntry entry = one.getValue();
                if (EntityState.isLoaded(entry)) {
                    loaded.add(new Loaded(one.getKey(), entry));

                    hasChanges |= EntityState.isChanged(one.getKey(), entry, session);
                } else {
                    hasChanges |= entry.getStatus() != Status.READ_ONLY;
                }
            }
            reload(loaded, session, other,
                    !hasChanges ? null : keepsChanges ? UnsavedChanges.watch(session) : new UnsavedChanges(),
                    (entry, copy) -> BranchVersions.hasForeignUpdate(entry, copy, gid));
            keepVersions.run();
            if (hasChanges && !keepsChanges) {
                // After the reload, because the request may still merge these entities.
                manager.clear();
                LOG.error(
                        "A global transaction was cancelled while this request had unsaved entity changes. Its"
                                + " entities are detached, as after a rollback: save those and any later changes"
                                + " explicitly");
            }
        } catch (RuntimeException e) {
            // The outcome is final, and has to reach the caller.
            LOG.warn("The entities of this request could not be reloaded after a transaction, and may be stale", e);
            keepVersions.run();
            RacingEntities.guard(session);
            if (!keepsChanges && hasChanges(session)) {
                manager.clear();
            } else {
                // A refresh detaches its entity before it reads the row.
                loaded.stream().map(Loaded::entity)
                        .filter(entity -> !session.getPersistenceContextInternal().isEntryFor(entity))
                        .forEach(entity -> HiddenEntities.detaching(entity, session));
            }
        }
    }

    /** As {@link #reload}, for some entities of a session. It leaves unsaved changes to check T16. */
    static void reloadSome(List<EntityGraph.Node> entities,
            SharedSessionContractImplementor session, String gid) {
        Runnable keepVersions = BranchVersions.beforeRefresh(session, gid);
        try (StoredCopies other = new StoredCopies(session)) {
            reload(entities.stream().map(node -> new Loaded(node.entity(), node.entry())).toList(), session,
                    other, hasChanges(session) ? new UnsavedChanges() : null,
                    (entry, copy) -> BranchVersions.hasForeignUpdate(entry, copy, gid));
        }
        keepVersions.run();
    }

    /** Refuses an entity that a reload would leave to its optimistic lock, so that a body would decide on values from before its own Try. */
    static void requireReloadable(List<EntityGraph.Node> entities, SharedSessionContractImplementor session,
            String gid) {
        List<EntityEntry> locked = entities.stream().map(EntityGraph.Node::entry)
                .filter(entry -> entry.getPersister().isVersioned() || EntityState.locksByValues(entry.getPersister()))
                .toList();
        try (StoredCopies other = new StoredCopies(session)) {
            other.preload(locked);
            for (EntityEntry entry : locked) {
                Object copy = other.of(entry);
                if (copy != null && (EntityState.locksByValues(entry.getPersister())
                        ? !EntityState.changedByOthers(entry, copy, session).isEmpty()
                        : EntityState.hasOtherVersion(entry, copy)
                                && (hasChanges(session) || BranchVersions.hasForeignUpdate(entry, copy, gid))
                                && BranchVersions.hasUpdated(gid, entry))) {
                    throw RacingEntities.conflict(entry);
                }
            }
        }
    }

    /**
    * @param changes null if the session has none
    * @param isLeftToVersion selects entities that keep their values, because assigning a reloaded value again would skip the optimistic lock
    */
    private static void reload(List<Loaded> loaded, SharedSessionContractImplementor session,
            StoredCopies other, @Nullable UnsavedChanges changes, BiPredicate<EntityEntry, Object> isLeftToVersion) {
        EntityManager manager = (Session) session;
        ReplacedAttributes replaced = new ReplacedAttributes(session, "a global transaction");
        Map<Object, Object> copies = new IdentityHashMap<>();
        other.preload(loaded.stream().map(Loaded::entry).toList());
        Set<Object> inSets = EntityGraph.elementsOfSets(session);
        List<Loaded> stale = new ArrayList<>();
        Set<Object> deleted = Collections.newSetFromMap(new IdentityHashMap<>());
        Set<Object> neverRefreshed = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Loaded one : loaded) {
            EntityPersister persister = one.entry().getPersister();
            Object copy = other.of(one.entry());
            if (copy != null) {
                RevertedColumns.note(one.entity(), one.entry(), copy, session);
            }
            if (copy != null && EntityState.locksByValues(persister)
                    && !EntityState.changedByOthers(one.entry(), copy, session).isEmpty()) {
                neverRefreshed.add(one.entity());
            } else if (changes != null
                    && (persister.hasCascades() || EntityState.isChanged(one.entity(), one.entry(), session))) {
                if (copy == null || !merge(one.entity(), one.entry(), copy, session, changes)) {
                    changes.refuseFlushIf(one.entry().getEntityName(),
                            () -> manager.contains(one.entity())
                                    && EntityState.isChanged(one.entity(), one.entry(), session));
                }
            } else if (copy == null) {
                stale.add(one);
                deleted.add(one.entity());
            } else if (isLeftToVersion.test(one.entry(), copy)) {
                neverRefreshed.add(one.entity());
            } else if (inSets.contains(one.entity()) && wouldChangeHash(one, copy, session)) {
                neverRefreshed.add(one.entity());
                RacingEntities.guard(session);
            } else {
                StaleAssociations associations = new StaleAssociations(one.entity(), copy, persister, session);
                if (associations.exist()
                        || EntityReloads.hasStaleTransients(one.entity(), one.entry(), copy, session)) {
                    stale.add(one);
                }
                if (associations.haveGaps()) {
                    neverRefreshed.add(one.entity());
                }
                copies.put(one.entity(), copy);
            }
        }
        // A refresh replaces every collection, also by cascade.
        if (!neverRefreshed.isEmpty()
                && stale.removeIf(one -> !deleted.contains(one.entity()) && (neverRefreshed.contains(one.entity())
                        || one.entry().getPersister().hasCascades() && EntityGraph.from(List.of(one.entity()), session)
                                .stream().anyMatch(node -> neverRefreshed.contains(node.entity()))))) {
            RacingEntities.guard(session);
        }
        if (changes == null && !deleted.isEmpty()) {
            stale.stream().filter(one -> !deleted.contains(one.entity())).forEach(one -> unlink(one, deleted));
        }
        for (Loaded one : loaded) {
            replaced.note(one.entity(), one.entry().getPersister());
            Object copy = copies.get(one.entity());
            if (copy != null) {
                takeColumns(one, copy, session);
            }
        }
        List<KeptDetails> details = stale.isEmpty() || changes != null
                ? List.of()
                : loaded.stream().map(one -> new KeptDetails(one.entity(), one.entry().getPersister(), session))
                        .toList();
        stale.forEach(one -> refresh(one.entity(), manager, session));
        details.forEach(KeptDetails::restore);
        replaced.watch();
    }

    /** Its set would no longer find it. */
    private static boolean wouldChangeHash(Loaded one, Object copy, SharedSessionContractImplementor session) {
        return Fingerprint.hasEquals(copy.getClass())
                && !EntityState.isSame(one.entity(), copy, one.entry().getPersister(), session)
                && one.entity().hashCode() != copy.hashCode();
    }

    /** Unlike a refresh, this leaves the collections of the entity as the application has arranged them. */
    private static void takeColumns(Loaded one, Object copy,
            SharedSessionContractImplementor session) {
        EntityState.merge(one.entity(), one.entry(), copy, session);
        if (EntityState.hasOtherVersion(one.entry(), copy)) {
            EntityState.setVersion(one.entity(), one.entry(), one.entry().getPersister().getVersion(copy));
        }
        EntitiesInBody.reloaded(one.entity(), one.entry().getPersister(), session);
    }

    /** The refresh of an entity would fail if it cascaded to one that is deleted. */
    private static void unlink(Loaded owner, Set<Object> deleted) {
        EntityPersister persister = owner.entry().getPersister();
        Predicate<@Nullable Object> isDeleted = value -> value != null && Hibernate.isInitialized(value)
                && deleted.contains(Hibernate.unproxy(value));
        for (int i = 0; persister.hasCascades() && i < persister.getPropertyTypes().length; i++) {
            Object value = persister.getValue(owner.entity(), i);
            if (isDeleted.test(value)) {
                persister.setValue(owner.entity(), i, null);
            } else if (persister.getPropertyTypes()[i].isCollectionType() && Hibernate.isInitialized(value)
                    && EntityGraph.elementsOf(value).stream().anyMatch(isDeleted)) {
                EntityGraph.elementsOf(value).removeIf(isDeleted);
            }
        }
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
        if (EntityState.hasOtherVersion(entry, copy)) {
            return true;
        }
        StaleLists.watch(entity, entry, persister.getValues(copy), session, changes);
        return EntityState.merge(entity, entry, copy, session);
    }
}

package io.holdfast.spring.internal.jpa;

import jakarta.persistence.Transient;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.hibernate.Session;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.util.ReflectionUtils;

/** Gives the entities of {@code EntitiesBetweenCalls earlier calls} their stored values, or fails if that would lose a change. Belongs to one transaction. */
public final class EntityReloads {

    /** Those that a callback may compute when the entity is loaded. */
    private static final ClassValue<List<Field>> TRANSIENT_FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            ReflectionUtils.doWithFields(type, fields::add, field -> !field.getName().startsWith("$$_")
                    && !Modifier.isStatic(field.getModifiers()) && !Modifier.isFinal(field.getModifiers())
                    && (Modifier.isTransient(field.getModifiers()) || field.isAnnotationPresent(Transient.class))
                    && field.trySetAccessible());
            return fields;
        }
    };

    /** Refreshed with a newer version. An update still has to fail: the operation may have used the earlier values. */
    private final Set<Object> outdated = Collections.newSetFromMap(new IdentityHashMap<>());

    /** @param copy the entity as it is stored */
    public void reload(Object entity, EntityEntry entry, Object copy, SharedSessionContractImplementor session) {
        ReplacedAttributes replaced = new ReplacedAttributes(session, "a later query");
        replaced.note(entity, entry.getPersister());
        if (entry.getStatus() == Status.READ_ONLY) {
            reloadReadOnly(entity, entry, copy, session);
        } else {
            reloadWritable(entity, entry, copy, session);
        }
        replaced.watch();
    }

    /** The hint of the earlier query must not make Hibernate ignore the changes of this call. */
    private static void reloadReadOnly(Object entity, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        if (!EntityState.isSame(entity, copy, persister, session)) {
            if (wouldDiscardChanges(entity, persister, session)) {
                throw conflict(entry);
            }
            ((Session) session).refresh(entity);
        }
        if (persister.isMutable()) {
            ((Session) session).setReadOnly(entity, false);
        }
    }

    private void reloadWritable(Object entity, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        if (EntityState.locksByValues(persister) && !EntityState.changedByOthers(entry, copy, session).isEmpty()) {
            outdated.add(entity);
        }
        boolean needsCallbacks = hasOtherTransients(entity, copy);
        boolean hasStaleTransients = hasStaleTransients(entity, entry, copy, session);
        boolean isMerged = EntityState.merge(entity, entry, copy, session);
        if (isMerged && !needsCallbacks && EntityState.hasSameAssociations(entity, copy, persister, session)) {
            return;
        }
        if (!EntityState.isChanged(entity, entry, session) && !wouldDiscardChanges(entity, persister, session)) {
            if (EntityState.hasOtherVersion(entry, copy)) {
                outdated.add(entity);
            }
            List<KeptDetails> details = EntityGraph.from(List.of(entity), session).stream()
                    .map(node -> new KeptDetails(node.entity(), node.entry().getPersister(), session)).toList();
            ((Session) session).refresh(entity);
            details.forEach(KeptDetails::restore);
        } else if (!isMerged || hasStaleTransients || hasStaleCollection(entity, copy, persister, session)) {
            throw conflict(entry);
        }
    }

    private static boolean hasOtherTransients(Object entity, Object copy) {
        return TRANSIENT_FIELDS.get(entity.getClass()).stream().anyMatch(field -> !Objects
                .equals(ReflectionUtils.getField(field, entity), ReflectionUtils.getField(field, copy)));
    }

    /** Whether a callback may have computed a field from a column that has changed since. */
    static boolean hasStaleTransients(Object entity, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        return hasOtherTransients(entity, copy) && EntityState.staleAttribute(entry, copy, session).isPresent();
    }

    private static boolean wouldDiscardChanges(Object entity, EntityPersister persister,
            SharedSessionContractImplementor session) {
        return persister.hasCascades() && EntityGraph.from(List.of(entity), session).stream()
                .anyMatch(node -> EntityState.isLoaded(node.entry())
                        && EntityState.isChanged(node.entity(), node.entry(), session));
    }

    private static boolean hasStaleCollection(Object entity, Object copy, EntityPersister persister,
            SharedSessionContractImplementor session) {
        Type[] types = persister.getPropertyTypes();
        for (int i = 0; i < types.length; i++) {
            Object value = persister.getValue(entity, i);
            if (types[i] instanceof CollectionType type
                    && new LoadedCollection(type, value, session, false).isOverwritten(value,
                            persister.getValue(copy, i))) {
                return true;
            }
        }
        return false;
    }

    /** Called for each entity of a flush. */
    public void requireCurrentVersion(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        if (outdated.contains(entity) && EntityState.isLoaded(entry) && EntityState.isChanged(entity, entry, session)) {
            throw conflict(entry);
        }
    }

    /** The update of an entity writes all its columns. Nothing shows whether the application means to restore a value that has changed since. */
    public static void beforeWrite(Object entity, EntityEntry entry, Object copy,
            SharedSessionContractImplementor session) {
        if (!entity.getClass().isAnnotationPresent(DynamicUpdate.class)
                && EntityState.wouldRestoreValue(entry, copy, session)
                || !EntityState.merge(entity, entry, copy, session)) {
            throw conflict(entry);
        }
    }

    public static OptimisticLockingFailureException conflict(EntityEntry entry) {
        return new OptimisticLockingFailureException("the operation has changed " + entry.getEntityName() + " "
                + entry.getId()
                + " or an associated entity, whose row has changed since an earlier call loaded it. All calls of an operation"
                + " share one session: load the entity with find or a repository before you change it, or make the operation @Transactional");
    }
}

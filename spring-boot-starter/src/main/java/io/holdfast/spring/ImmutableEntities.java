package io.holdfast.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.IntStream;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Code that saves a copy of an entity with final fields, as of a data class of Kotlin, expects the original to keep its values. */
final class ImmutableEntities {

    private ImmutableEntities() {
    }

    /** The managed entity that the merge of a copy overwrites; null for none. */
    static @Nullable Object originalOf(Object copy, SharedSessionContractImplementor session) {
        EntityPersister persister = session.getFactory().getMappingMetamodel().findEntityDescriptor(copy.getClass());
        Object id = persister == null ? null : persister.getIdentifier(copy, session);
        return persister == null || id == null
                ? null
                : session.getPersistenceContextInternal().getEntity(session.generateEntityKey(id, persister));
    }

    /** Detaches the original if the merge would overwrite one of its final fields. One that another entity refers to has to stay current. */
    static void beforeMerge(Object copy, Object original, EntityEntry entry, SharedSessionContractImplementor session) {
        if (EntityState.isLoaded(entry) && !entry.getPersister().hasCascades()
                && differsInFinalField(original, copy, entry.getPersister())
                && !EntityState.isChanged(original, entry, session)
                && EntityGraph.withReferrers(List.of(original), session).size() == 1) {
            ((Session) session).evict(original);
        }
    }

    private static boolean differsInFinalField(Object original, Object copy, EntityPersister persister) {
        String[] names = persister.getPropertyNames();
        return original.getClass() == copy.getClass() && IntStream.range(0, names.length).anyMatch(i -> {
            Field field = ReflectionUtils.findField(original.getClass(), names[i]);
            return field != null && Modifier.isFinal(field.getModifiers())
                    && differs(persister.getPropertyTypes()[i], persister.getValue(original, i),
                            persister.getValue(copy, i));
        });
    }

    @SuppressWarnings("ReferenceEquality") // a comparison must not load an association
    private static boolean differs(Type type, @Nullable Object value, @Nullable Object other) {
        return type.isAssociationType() ? value != other : !type.isEqual(value, other);
    }
}

package io.holdfast.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.function.Predicate;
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

    /** Detaches the managed original if the merge of this copy would overwrite one of its final fields. */
    static void beforeMerge(Object copy, Predicate<Object> isOfEarlierCall, SharedSessionContractImplementor session) {
        EntityPersister persister = session.getFactory().getMappingMetamodel().findEntityDescriptor(copy.getClass());
        Object id = persister == null || persister.hasCascades() ? null : persister.getIdentifier(copy, session);
        if (persister == null || id == null) {
            return;
        }
        Object original = session.getPersistenceContextInternal().getEntity(session.generateEntityKey(id, persister));
        EntityEntry entry = original == null ? null : session.getPersistenceContextInternal().getEntry(original);
        if (original != null && entry != null && EntityState.isLoaded(entry) && isOfEarlierCall.test(original)
                && differsInFinalField(original, copy, persister) && !EntityState.isChanged(original, entry, session)) {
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

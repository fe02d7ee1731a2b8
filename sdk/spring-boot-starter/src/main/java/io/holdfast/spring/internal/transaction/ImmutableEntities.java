package io.holdfast.spring.internal.transaction;

import io.holdfast.spring.internal.jpa.EntityGraph;
import io.holdfast.spring.internal.jpa.EntityReloads;
import io.holdfast.spring.internal.jpa.EntityState;
import io.holdfast.spring.internal.jpa.LoadedEntity;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Code that saves a copy of an entity with final fields, as of a data class of Kotlin, expects the original to keep its values. Belongs to one transaction. */
final class ImmutableEntities {

    private record Detached(Object original, LoadedEntity content) {}

    private final Map<EntityKey, Detached> detached = new LinkedHashMap<>();

    /** The managed entity that the merge of a copy overwrites; null for none. */
    static @Nullable Object originalOf(Object copy, SharedSessionContractImplementor session) {
        EntityPersister persister = session.getFactory().getMappingMetamodel().findEntityDescriptor(copy.getClass());
        Object id = persister == null ? null : persister.getIdentifier(copy, session);
        return persister == null || id == null
                ? null
                : session.getPersistenceContextInternal().getEntity(session.generateEntityKey(id, persister));
    }

    /**
     * Detaches the original if the merge would overwrite one of its final fields. One that another entity refers to has to stay current.
     *
     * @param isOfEarlierCall false if the running call has loaded it, and sees the merge in it also without a fence
     */
    void beforeMerge(Object copy, Object original, EntityEntry entry, boolean isOfEarlierCall,
            SharedSessionContractImplementor session) {
        EntityPersister persister = entry.getPersister();
        Detached first = detached.get(entry.getEntityKey());
        if (first != null && revertsEarlierCopy(copy, first.original(), original, persister)) {
            throw EntityReloads.conflict(entry);
        }
        if (isOfEarlierCall && EntityState.isLoaded(entry) && !persister.hasCascades()
                && differsInFinalField(original, copy, persister) && !EntityState.isChanged(original, entry, session)
                && EntityGraph.withReferrers(List.of(original), session).size() == 1) {
            detached.putIfAbsent(entry.getEntityKey(),
                    new Detached(original, new LoadedEntity(original, persister, session)));
            ((Session) session).evict(original);
        }
    }

    /** As a second copy of the detached original does: it has a change of its own, and lacks that of the first. */
    private static boolean revertsEarlierCopy(Object copy, Object first, Object current, EntityPersister persister) {
        Type[] types = persister.getPropertyTypes();
        List<Integer> plain = IntStream.range(0, types.length).filter(i -> !types[i].isAssociationType()).boxed()
                .toList();
        IntPredicate isAsFirst = i -> !differs(types[i], persister.getValue(copy, i), persister.getValue(first, i));
        IntPredicate isAsCurrent = i -> !differs(types[i], persister.getValue(copy, i), persister.getValue(current, i));
        return plain.stream().anyMatch(i -> isAsFirst.test(i) && !isAsCurrent.test(i))
                && plain.stream().anyMatch(i -> !isAsFirst.test(i) && !isAsCurrent.test(i));
    }

    void requireNoLostChange() {
        for (Detached one : List.copyOf(detached.values())) {
            one.content().lostAttribute(EntityTransactions::stored).ifPresent(attribute -> {
                throw new IllegalStateException(
                        attribute + " was changed and not saved. Its entity is detached, because"
                                + " the operation has saved a copy of it. Continue with the result of save");
            });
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

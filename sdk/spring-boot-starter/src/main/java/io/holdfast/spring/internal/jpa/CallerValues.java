package io.holdfast.spring.internal.jpa;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** The attributes of an entity before a Try has reloaded it. Its caller may still calculate with them. */
final class CallerValues {

    private final Object entity;
    private final EntityEntry entry;
    private final EntityPersister persister;
    private final SharedSessionContractImplementor session;
    private final @Nullable Object[] values;
    /** A flush that updates the entity replaces this array. Null if the entity is read-only. */
    private final Object @Nullable [] loaded;
    /** The new content of each reloaded attribute. */
    private final Map<Integer, Object> reloaded = new HashMap<>();
    private final ReplacedAttributes replaced;

    CallerValues(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        this.entity = entity;
        this.entry = entry;
        this.session = session;
        persister = entry.getPersister();
        values = persister.getValues(entity);
        loaded = entry.getLoadedState();
        replaced = new ReplacedAttributes(session, "a Try");
        replaced.note(entity, persister);
    }

    void reloadWith(Runnable reload) {
        List<Object> before = IntStream.range(0, values.length).mapToObj(this::content).toList();
        reload.run();
        IntStream.range(0, values.length).filter(i -> !content(i).equals(before.get(i)))
                .forEach(i -> reloaded.put(i, content(i)));
    }

    /** For those that the Try may assign. Nothing would show an assignment of the reloaded value. */
    void keepReloaded(IntPredicate attributes) {
        reloaded.keySet().removeIf(attributes::test);
    }

    private Object content(int attribute) {
        return AttributeContent.of(persister.getPropertyTypes()[attribute],
                EntityState.isPlain(persister.getPropertyTypes()[attribute])
                        ? persister.getValue(entity, attribute)
                        : null,
                session);
    }

    /** Called when the Try ends. */
    void restore() {
        // A detached entity has no entry, and one that the Try has refreshed has another.
        EntityEntry current = session.getPersistenceContextInternal().getEntry(entity);
        if (current == null || current.equals(entry)) {
            boolean updatesAll = updatesAllColumns();
            reloaded.forEach((attribute, content) -> {
                if (content.equals(content(attribute))
                        && !(updatesAll && persister.getPropertyUpdateability()[attribute])) {
                    restore(attribute);
                }
            });
        }
        replaced.watch();
    }

    /** Such an update needs the current values. */
    @SuppressWarnings("ReferenceEquality")
    private boolean updatesAllColumns() {
        return EntityState.isLoaded(entry) && !entity.getClass().isAnnotationPresent(DynamicUpdate.class)
                && (entry.getLoadedState() != loaded || !EntityState.changedHere(entity, entry, session).isEmpty());
    }

    private void restore(int attribute) {
        persister.setValue(entity, attribute, values[attribute]);
        if (EntityState.isLoaded(entry)) {
            @Nullable
            Object[] baseline = entry.getLoadedState();
            baseline[attribute] = persister.getPropertyTypes()[attribute].deepCopy(values[attribute],
                    session.getFactory());
            RacingEntities.guard(session);
        }
    }
}

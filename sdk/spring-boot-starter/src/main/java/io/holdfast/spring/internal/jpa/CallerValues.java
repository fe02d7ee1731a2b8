package io.holdfast.spring.internal.jpa;

import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/** The attributes of an entity before a Try has reloaded it. Its caller may still calculate with them. */
final class CallerValues {

    private final Object entity;
    private final EntityEntry entry;
    private final SharedSessionContractImplementor session;
    private final @Nullable Object[] values;
    /** A flush that updates the entity replaces this array. */
    private final @Nullable Object[] loaded;
    private final @Nullable Object[] loadedBefore;
    private final ReplacedAttributes replaced;

    CallerValues(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        this.entity = entity;
        this.entry = entry;
        this.session = session;
        values = entry.getPersister().getValues(entity);
        loaded = entry.getLoadedState();
        loadedBefore = loaded.clone();
        replaced = new ReplacedAttributes(session, "a Try");
        replaced.note(entity, entry.getPersister());
    }

    /** Called when the Try ends. A changed entity keeps its new values, which its update needs. */
    @SuppressWarnings("ReferenceEquality") // a reload replaces the values that it changes
    void restore() {
        if (session.getPersistenceContextInternal().getEntry(entity) != entry || entry.getLoadedState() != loaded
                || !EntityState.changedHere(entity, entry, session).isEmpty()) {
            replaced.watch();
            return;
        }
        for (int i = 0; i < values.length; i++) {
            if (loaded[i] != loadedBefore[i] && EntityState.isPlain(entry.getPersister().getPropertyTypes()[i])) {
                entry.getPersister().setValue(entity, i, values[i]);
                loaded[i] = loadedBefore[i];
            }
        }
        RacingEntities.guard(session);

    }
}

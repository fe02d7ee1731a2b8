package io.holdfast.spring.internal.jpa;

import java.util.IdentityHashMap;
import java.util.Map;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.jspecify.annotations.Nullable;

/**
 * The entities that differ from their rows when the listeners of a commit begin, because a generator or an entity callback has set a field during
 * the flush. No listener has made those changes.
 */
public final class ChangedByCommit {

    private static final ThreadLocal<@Nullable Map<Object, LoadedEntity>> CURRENT = new ThreadLocal<>();

    private ChangedByCommit() {
    }

    /** Called before the first listener. The result forgets the entities after the last one. */
    public static Runnable record() {
        Map<Object, LoadedEntity> outer = CURRENT.get();
        Map<Object, LoadedEntity> changed = outer == null ? new IdentityHashMap<>() : new IdentityHashMap<>(outer);
        addTo(changed);
        CURRENT.set(changed);
        return () -> CURRENT.set(outer);
    }

    /** Called before each annotated listener, which has not made the changes of the earlier ones either. */
    static void recordAgain() {
        Map<Object, LoadedEntity> changed = CURRENT.get();
        if (changed != null) {
            addTo(changed);
        }
    }

    private static void addTo(Map<Object, LoadedEntity> changed) {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            // A transaction on another database may still be open.
            if (!session.isTransactionInProgress()) {
                StaleEntities.loadedBy(session).forEach((entity, entry) -> {
                    LoadedEntity loaded = new LoadedEntity(entity, entry, session);
                    if (loaded.changedAttribute().isPresent()) {
                        changed.put(entity, loaded.saved());
                    }
                });
            }
        }
    }

    /** An entity with the content that it had when its transaction ended. */
    static LoadedEntity atEnd(Object entity, EntityEntry entry, SharedSessionContractImplementor session) {
        Map<Object, LoadedEntity> changed = CURRENT.get();
        LoadedEntity known = changed == null ? null : changed.get(entity);
        return known == null ? new LoadedEntity(entity, entry, session) : known;
    }
}

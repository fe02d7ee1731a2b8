package io.holdfast.spring.internal.jpa;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/**
 * The entities that a {@code CalledTransactions called} {@code readOnly} method has loaded. A transaction of its own would discard a change to
 * them, and that of a fence would save it. Either may be what the application means, so the change is refused.
 */
public final class ReadOnlyCall {

    private final Set<Object> entities = Collections.newSetFromMap(new IdentityHashMap<>());

    public void add(Object entity) {
        entities.add(entity);
    }

    public void requireUnchanged(SharedSessionContractImplementor session) {
        entities.forEach(entity -> requireUnchanged(entity, session));
    }

    public void requireUnchanged(Object entity, SharedSessionContractImplementor session) {
        EntityEntry entry = entities.contains(entity) ? session.getPersistenceContextInternal().getEntry(entity) : null;
        if (entry != null && EntityState.isLoaded(entry) && EntityState.isChanged(entity, entry, session)) {
            throw new IllegalStateException("a readOnly method has changed " + entry.getEntityName() + " "
                    + entry.getId() + ", which the operation's transaction would save. Change a copy, or remove"
                    + " readOnly if the change should be saved");
        }
    }
}

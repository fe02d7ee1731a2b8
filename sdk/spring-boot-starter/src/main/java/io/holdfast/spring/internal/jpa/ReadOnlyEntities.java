package io.holdfast.spring.internal.jpa;

import java.util.List;
import java.util.stream.Stream;
import org.hibernate.engine.spi.Status;

/**
 * The entities that a caller has loaded with a read-only hint. A Try in its transaction gets the same objects, even from a locking query,
 * and Hibernate does not save their changes. For one thread.
 */
public final class ReadOnlyEntities {

    private final List<LoadedEntity> entities;

    private ReadOnlyEntities(List<LoadedEntity> entities) {
        this.entities = entities;
    }

    public static ReadOnlyEntities ofThread() {
        return new ReadOnlyEntities(OpenSessions.ofThread().stream()
                .flatMap(session -> Stream.of(session.getPersistenceContextInternal().reentrantSafeEntityEntries())
                        .filter(one -> one.getValue().getStatus() == Status.READ_ONLY
                                && one.getValue().getPersister().isMutable())
                        .map(one -> new LoadedEntity(one.getKey(), one.getValue().getPersister(), session)))
                .limit(LoadedEntity.MAX_WATCHED).toList());
    }

    /** Called when the Try has returned. */
    public void requireNoLostChange() {
        entities.stream().flatMap(entity -> entity.unwrittenAttribute().stream()).findFirst().ifPresent(attribute -> {
            throw new IllegalStateException("this Try has changed " + attribute + ", which would not be saved, because"
                    + " its caller has loaded that entity as read-only. Remove the hint, or detach the entity first");
        });
    }
}

package io.holdfast.spring.internal.jpa;

import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.metamodel.PluralAttribute;
import java.util.Map;
import java.util.Optional;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.Status;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;

/** Finds the writes whose result would change if Holdfast flushed them earlier than the application does. */
final class EarlyFlushes {
    private EarlyFlushes() {
    }

    /** @param writes by entity */
    static Optional<String> observableIn(Map<Object, PendingWrite> writes) {
        return writes.entrySet().stream().flatMap(write -> effectOf(write.getKey(), write.getValue())
                .map(effect -> write.getValue().persister().getEntityName() + ", " + effect).stream()).findAny();
    }

    private static Optional<String> effectOf(Object entity, PendingWrite write) {
        if (FlushedEntities.hasOwnCallbacks(entity)) {
            return Optional.of("whose callbacks could run once more");
        }
        return changesOwner(entity, write) && isElement(entity, write.persister())
                ? Optional.of("which a lazy collection could then contain twice")
                : Optional.empty();
    }

    private static boolean changesOwner(Object entity, PendingWrite write) {
        EntityEntry entry = write.session().getPersistenceContextInternal().getEntry(entity);
        Type[] types = write.persister().getPropertyTypes();
        return entry != null && write.status() != Status.DELETED
                && (!entry.isExistsInDatabase() || EntityState.isLoaded(entry)
                        && EntityState.changedHere(entity, entry, write.session()).stream()
                                .anyMatch(i -> types[i].isEntityType()));
    }

    private static boolean isElement(Object entity, EntityPersister persister) {
        // The return type of this method in Hibernate differs between its versions.
        EntityManagerFactory factory = persister.getFactory();
        return factory.getMetamodel().getManagedTypes().stream().flatMap(type -> type.getPluralAttributes().stream())
                .anyMatch(attribute -> attribute.getCollectionType() != PluralAttribute.CollectionType.SET
                        && attribute.getElementType().getJavaType().isInstance(entity));
    }
}

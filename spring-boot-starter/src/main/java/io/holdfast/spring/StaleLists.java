package io.holdfast.spring;

import java.util.Collection;
import java.util.List;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.CollectionType;
import org.hibernate.type.Type;

/** Refuses a change to a list that a branch has changed too. Hibernate writes a list as a whole, from the elements that it has loaded. */
final class StaleLists {

    private StaleLists() {
    }

    /** @param stored the attributes of the entity as they are in the database now */
    @SuppressWarnings("ReferenceEquality") // the application may replace the list
    static void watch(Object entity, EntityEntry entry, Object[] stored, SharedSessionContractImplementor session,
            UnsavedChanges changes) {
        Type[] types = entry.getPersister().getPropertyTypes();
        for (int i = 0; i < types.length; i++) {
            if (types[i] instanceof CollectionType type && stored[i] instanceof List<?> now
                    && entry.getLoadedState()[i] instanceof PersistentCollection<?> loaded && loaded.wasInitialized()
                    && loaded.getStoredSnapshot() instanceof Collection<?> before) {
                CollectionPersister persister = session.getFactory().getMappingMetamodel()
                        .getCollectionDescriptor(type.getRole());
                Type element = type.getElementType(session.getFactory());
                int attribute = i;
                if (!persister.isInverse() && (before.size() != now.size() || !now.stream().allMatch(one -> before
                        .stream().anyMatch(known -> element.isEqual(one, known, session.getFactory()))))) {
                    changes.refuseFlushIf(type.getRole(), () -> loaded.isDirty()
                            || entry.getPersister().getValue(entity, attribute) != loaded);
                }
            }
        }
    }
}

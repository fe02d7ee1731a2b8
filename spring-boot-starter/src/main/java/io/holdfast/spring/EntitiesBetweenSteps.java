package io.holdfast.spring;

import io.holdfast.fence.RecordedSteps;
import jakarta.persistence.EntityManagerFactory;
import java.util.Collection;
import java.util.List;
import java.util.stream.IntStream;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;

/** Fails a workflow that has loaded an entity between its steps and changed it, unless a step has saved that change. */
final class EntitiesBetweenSteps implements PostLoadEventListener {

    static void watch(EntityManagerFactory factory) {
        if (factory instanceof SessionFactoryImplementor sessions) {
            sessions.getServiceRegistry().requireService(EventListenerRegistry.class)
                    .appendListeners(EventType.POST_LOAD, new EntitiesBetweenSteps());
        }
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        RecordedSteps steps = RecordedSteps.current();
        if (steps != null && RecordedSteps.isBetweenSteps()) {
            Loaded loaded = new Loaded(event.getEntity(), event.getPersister(), event.getSession());
            steps.checkAtEnd(() -> loaded.requireSaved(steps));
        }
    }

    private static final class Loaded {

        private final Object entity;
        private final EntityPersister persister;
        private final SharedSessionContractImplementor session;
        private final List<Object> original;

        Loaded(Object entity, EntityPersister persister, SharedSessionContractImplementor session) {
            this.entity = entity;
            this.persister = persister;
            this.session = session;
            original = IntStream.range(0, persister.getPropertyTypes().length).mapToObj(i -> content(entity, i))
                    .toList();
        }

        /** A collection may be loaded later, and tells itself whether it has changed. */
        private Object content(Object owner, int attribute) {
            Type type = persister.getPropertyTypes()[attribute];
            return AttributeContent.of(type, type.isCollectionType() ? null : persister.getValue(owner, attribute),
                    session);
        }

        void requireSaved(RecordedSteps steps) {
            for (int i = 0; i < original.size(); i++) {
                if (isLost(i, steps)) {
                    throw new IllegalStateException(persister.getEntityName() + "." + persister.getPropertyNames()[i]
                            + " was changed between the steps of a workflow and not saved. Load and change the entity"
                            + " in a step");
                }
            }
        }

        private boolean isLost(int attribute, RecordedSteps steps) {
            Object value = persister.getValue(entity, attribute);
            if (value instanceof PersistentCollection<?> tracked && tracked.isDirty() && tracked.wasInitialized()
                    && value instanceof Collection<?> items) {
                Object stored = steps.stored(entity);
                return stored != null && persister.getValue(stored, attribute) instanceof Collection<?> saved
                        && saved.size() != items.size();
            }
            Object stored = content(entity, attribute).equals(original.get(attribute)) ? null : steps.stored(entity);
            return stored != null && content(stored, attribute).equals(original.get(attribute));
        }
    }
}

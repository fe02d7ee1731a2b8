package io.holdfast.spring;

import io.holdfast.fence.RecordedSteps;
import jakarta.persistence.EntityManagerFactory;
import java.util.Objects;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;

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
            Object entity = event.getEntity();
            EntityPersister persister = event.getPersister();
            Object[] loaded = persister.getValues(entity);
            steps.checkAtEnd(() -> requireSaved(entity, persister, loaded, steps));
        }
    }

    private static void requireSaved(Object entity, EntityPersister persister, Object[] loaded, RecordedSteps steps) {
        Object[] now = persister.getValues(entity);
        for (int i = 0; i < now.length; i++) {
            if (persister.getPropertyTypes()[i] instanceof BasicType && !Objects.equals(loaded[i], now[i])) {
                Object stored = steps.stored(entity);
                if (stored != null && Objects.equals(persister.getValue(stored, i), loaded[i])) {
                    throw new IllegalStateException(persister.getEntityName() + "." + persister.getPropertyNames()[i]
                            + " was changed between the steps of a workflow and not saved. Load and change the entity"
                            + " in a step");
                }
            }
        }
    }
}

package io.holdfast.spring.internal.jpa;

import io.holdfast.fence.internal.workflow.RecordedSteps;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.persister.entity.EntityPersister;

/** Has each entity checked that a step merges without having loaded it: it may be a copy of an earlier result. */
public final class StaleMerges implements MergeEventListener {

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.MERGE, new StaleMerges());
    }

    @Override
    public void onMerge(MergeEvent event) {
        RecordedSteps steps = RecordedSteps.current();
        Object entity = event.getOriginal();
        if (steps == null || steps.takesBack() || RecordedSteps.isBetweenSteps()) {
            return;
        }
        EventSource session = event.getSession();
        EntityPersister persister = session.getFactory().getMappingMetamodel().findEntityDescriptor(entity.getClass());
        Object id = persister == null || persister.isVersioned() ? null : persister.getIdentifier(entity, session);
        if (id != null
                && !session.getPersistenceContextInternal().containsEntity(session.generateEntityKey(id, persister))) {
            steps.checks().verifyMerge(entity);
        }
    }

    @Override
    public void onMerge(MergeEvent event, MergeContext copies) {
        // The entity from which it cascades was checked.
    }
}

package io.holdfast.spring;

import io.holdfast.fence.RecordedSteps;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;

/** Fails a workflow that has loaded an entity between its steps and changed it, unless a step has saved that change. */
final class EntitiesBetweenSteps {

    private EntitiesBetweenSteps() {
    }

    static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.POST_LOAD, EntitiesBetweenSteps::onLoad);
    }

    private static void onLoad(PostLoadEvent event) {
        RecordedSteps steps = RecordedSteps.current();
        if (steps != null && RecordedSteps.isBetweenSteps()) {
            LoadedEntity loaded = new LoadedEntity(event);
            steps.checkAtEnd(() -> loaded.unwrittenAttribute(steps::stored).ifPresent(attribute -> {
                throw new IllegalStateException(attribute + " was changed between the steps of a workflow and not"
                        + " saved. Load and change the entity in a step");
            }));
        }
    }
}

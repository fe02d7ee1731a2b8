package io.holdfast.spring.internal.jpa;

import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.spring.internal.workflow.DecidingReads;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;

/**
 * Checks the entities that a workflow loads between its steps. A change to one has to be saved by a step, and no step may change in the database
 * what the workflow uses of it: a replay would load the new value.
 */
public final class EntitiesBetweenSteps {

    private EntitiesBetweenSteps() {
    }

    public static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.POST_LOAD, EntitiesBetweenSteps::onLoad);
    }

    private static void onLoad(PostLoadEvent event) {
        RecordedSteps steps = RecordedSteps.current();
        if (steps != null && RecordedSteps.isBetweenSteps()) {
            LoadedEntity loaded = new LoadedEntity(event);
            steps.checks().atEnd(() -> loaded.unwrittenAttribute(steps::stored).ifPresent(attribute -> {
                throw new IllegalStateException(attribute + " was changed between the steps of a workflow and not"
                        + " saved. Load and change the entity in a step");
            }));
            watchDecisions(event, loaded, steps);
        }
    }

    private static void watchDecisions(PostLoadEvent event, LoadedEntity loaded, RecordedSteps steps) {
        Object entity = event.getEntity();
        DecidingReads reads = DecidingReads.current();
        if (loaded.hasAny(names(reads.usedOf(entity, List.of())))) {
            reads.watchEntity(steps, event.getPersister().getEntityName() + " " + event.getId(), entity,
                    used -> loaded.overwrittenAttribute(names(used), steps::stored));
        }
    }

    private static Set<String> names(Set<Field> fields) {
        return fields.stream().map(Field::getName).collect(Collectors.toSet());
    }
}

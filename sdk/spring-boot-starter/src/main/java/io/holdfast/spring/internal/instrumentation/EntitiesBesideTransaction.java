package io.holdfast.spring.internal.instrumentation;

import io.holdfast.client.internal.propagation.CurrentScope;
import io.holdfast.fence.internal.workflow.RecordedSteps;
import io.holdfast.spring.internal.jpa.EntitiesWithoutTransaction;
import io.holdfast.spring.internal.jpa.LoadedEntity;
import io.holdfast.spring.internal.transaction.EntityTransactions;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEvent;

/**
 * Fails an operation, step or undo that changes an entity which it has loaded beside the transaction of its fence, as with a read-only
 * {@code REQUIRES_NEW}. That entity is detached.
 */
final class EntitiesBesideTransaction {

    private EntitiesBesideTransaction() {
    }

    static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.POST_LOAD, EntitiesBesideTransaction::onLoad);
    }

    private static void onLoad(PostLoadEvent event) {
        if (CurrentScope.isInFenceTransaction() && !RecordedSteps.isBetweenSteps()
                && !EntitiesWithoutTransaction.isFlushed()) {
            LoadedEntity loaded = new LoadedEntity(event);
            CurrentScope.checkAtEnd(() -> loaded.unwrittenAttribute(EntityTransactions::stored).ifPresent(attribute -> {
                throw new IllegalStateException(attribute + " was changed and not saved, because the entity was loaded"
                        + " outside the transaction of the branch. Load it without REQUIRES_NEW or NOT_SUPPORTED");
            }));
        }
    }
}

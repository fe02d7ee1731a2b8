package io.holdfast.spring.internal.jpa;

import java.util.function.BiConsumer;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.DeleteContext;
import org.hibernate.event.spi.DeleteEvent;
import org.hibernate.event.spi.DeleteEventListener;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PersistContext;
import org.hibernate.event.spi.PersistEvent;
import org.hibernate.event.spi.PersistEventListener;

/** Reports each entity that the application merges, persists or removes, with its session. Hibernate takes one listener of each class. */
public record EntityWrites(BiConsumer<Object, SharedSessionContractImplementor> observer)
        implements
            MergeEventListener,
            PersistEventListener,
            DeleteEventListener {

    public void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.MERGE, this);
        events.appendListeners(EventType.PERSIST, this);
        events.appendListeners(EventType.DELETE, this);
    }

    @Override
    public void onMerge(MergeEvent event) {
        observer.accept(event.getOriginal(), event.getSession());
    }

    @Override
    public void onMerge(MergeEvent event, MergeContext copies) {
        onMerge(event);
    }

    @Override
    public void onPersist(PersistEvent event) {
        observer.accept(event.getObject(), event.getSession());
    }

    @Override
    public void onPersist(PersistEvent event, PersistContext created) {
        // The entity from which it cascades was reported.
    }

    @Override
    public void onDelete(DeleteEvent event) {
        observer.accept(event.getObject(), event.getSession());
    }

    @Override
    public void onDelete(DeleteEvent event, DeleteContext deleted) {
        // As for a cascade of persist.
    }
}

package io.holdfast.spring.internal.jpa;

import java.lang.reflect.Method;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PostLoadEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Shows an observer each entity that a session has loaded or inserted. */
public record EntityLoads(Observer observer) implements PostLoadEventListener, PostInsertEventListener {

    /** Its return type differs between Hibernate 6 and 7. */
    private static final Method SESSION_OF_INSERT = ClassUtils.getMethod(PostInsertEvent.class, "getSession");

    public interface Observer {
        void see(Object entity, EntityPersister persister, SharedSessionContractImplementor session);
    }

    /** Hibernate accepts one listener of each class. */
    public void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.POST_LOAD, this);
        events.appendListeners(EventType.POST_INSERT, this);
    }

    @Override
    public void onPostLoad(PostLoadEvent event) {
        show(event.getEntity(), event.getPersister(), event.getSession());
    }

    @Override
    public void onPostInsert(PostInsertEvent event) {
        show(event.getEntity(), event.getPersister(), ReflectionUtils.invokeMethod(SESSION_OF_INSERT, event));
    }

    /** A stateless session manages no entities. Hibernate 6 passes null for it. */
    private void show(Object entity, EntityPersister persister, @Nullable Object session) {
        if (session instanceof SessionImplementor stateful) {
            observer.see(entity, persister, stateful);
        }
    }

    @Override
    public boolean requiresPostCommitHandling(EntityPersister persister) {
        return false;
    }
}

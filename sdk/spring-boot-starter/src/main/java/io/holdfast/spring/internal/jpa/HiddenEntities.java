package io.holdfast.spring.internal.jpa;

import jakarta.persistence.OptimisticLockException;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import org.hibernate.Hibernate;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;

/**
 * The entities that a reload has detached because their rows are deleted, or no longer match a restriction of Hibernate. The request would expect
 * its later transactions to save them, and a merge would insert them again. Belongs to one session.
 */
public final class HiddenEntities implements SessionEventListener {

    private static final long serialVersionUID = 1L;
    /** The values are weak too, because an entity refers to its session. The session holds them as its listeners. */
    private static final Map<SharedSessionContractImplementor, WeakReference<HiddenEntities>> OF_SESSIONS = Collections
            .synchronizedMap(new WeakHashMap<>());

    private final transient Map<Object, LoadedEntity> detached = new IdentityHashMap<>();

    private HiddenEntities() {
    }

    public static void watch(EventListenerRegistry events) {
        events.prependListeners(EventType.MERGE, new MergeEventListener() {
            @Override
            public void onMerge(MergeEvent event) {
                if (!OF_SESSIONS.isEmpty() && Hibernate.isInitialized(event.getOriginal())) {
                    Object entity = Hibernate.unproxy(event.getOriginal());
                    if (of(event.getSession()).filter(hidden -> hidden.detached.containsKey(entity)).isPresent()) {
                        throw new OptimisticLockException(cannotSave(entity.getClass().getName()));
                    }
                }
            }

            @Override
            public void onMerge(MergeEvent event, MergeContext cascading) {
                onMerge(event);
            }
        });
    }

    /** Called before an entity without a visible row is detached. */
    static void detaching(Object entity, SharedSessionContractImplementor session) {
        HiddenEntities hidden = of(session).orElseGet(() -> {
            HiddenEntities first = new HiddenEntities();
            session.getEventListenerManager().addListener(first);
            OF_SESSIONS.put(session, new WeakReference<>(first));
            return first;
        });
        hidden.detached.put(entity, new LoadedEntity(entity, session.getEntityPersister(null, entity), session));
    }

    private static Optional<HiddenEntities> of(SharedSessionContractImplementor session) {
        return Optional.ofNullable(OF_SESSIONS.get(session)).map(WeakReference::get);
    }

    /** Called before a transaction of this thread commits. */
    public static void requireUnchanged() {
        if (OF_SESSIONS.isEmpty()) {
            return;
        }
        OpenSessions.ofThread().stream().flatMap(session -> of(session).stream())
                .flatMap(hidden -> hidden.detached.values().stream())
                .flatMap(entity -> entity.changedAttribute().stream())
                .findFirst().ifPresent(attribute -> {
                    throw new IllegalStateException(cannotSave(attribute));
                });
    }

    private static String cannotSave(String subject) {
        return subject
                + " cannot be saved: during a global transaction, its row could not be read, was deleted or no longer matches the"
                + " entity's restriction, and the entity is now detached. Change it in a branch, or load it again";
    }
}

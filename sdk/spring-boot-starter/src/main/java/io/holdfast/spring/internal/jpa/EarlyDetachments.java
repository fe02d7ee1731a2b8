package io.holdfast.spring.internal.jpa;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.hibernate.Hibernate;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.jspecify.annotations.Nullable;

/** Passes the entities that leave a transactional caller's session before its commit to {@link DetachedEntities}. Belongs to one session. */
public final class EarlyDetachments implements SessionEventListener {
    private static final long serialVersionUID = 1L;
    private static final Map<SharedSessionContractImplementor, EarlyDetachments> BY_SESSION = new ConcurrentHashMap<>();

    private final transient SharedSessionContractImplementor session;
    /** Hibernate reports that a session is cleared only when it has forgotten them. */
    private final transient Map<Object, EntityEntry> entries;

    private EarlyDetachments(SharedSessionContractImplementor session) {
        this.session = session;
        entries = new IdentityHashMap<>(StaleEntities.loadedBy(session));
        session.getEventListenerManager().addListener(this);
    }

    /** @param isDeciding whether the database transaction of this thread decides a global one */
    public static void watch(EventListenerRegistry events, BooleanSupplier isDeciding) {
        events.appendListeners(EventType.POST_LOAD, event -> follow(event.getEntity(), event.getSession(), isDeciding));
        events.appendListeners(EventType.FLUSH_ENTITY,
                event -> follow(event.getEntity(), event.getSession(), isDeciding));

        events.prependListeners(EventType.EVICT, event -> {
            if (event.getObject() != null && Hibernate.isInitialized(event.getObject())) {
                Object entity = Hibernate.unproxy(event.getObject());
                follow(entity, event.getSession(), isDeciding);
                EarlyDetachments known = BY_SESSION.get(event.getSession());
                if (known != null) {
                    known.detached(entity, known.entries.remove(entity));
                }
            }
        });
        events.appendListeners(EventType.CLEAR, event -> {
            EarlyDetachments known = BY_SESSION.get(event.getSession());
            if (known != null) {
                known.entries.forEach(known::detached);
                known.entries.clear();
            }
        });
    }

    public static void follow(Object entity, @Nullable SharedSessionContractImplementor session,
            BooleanSupplier isDeciding) {
        if (session != null && isDeciding.getAsBoolean()) {
            EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
            if (entry != null) {
                BY_SESSION.computeIfAbsent(session, EarlyDetachments::new).entries.put(entity, entry);
            }
        }
    }

    /** After a rollback, the loaded state is not that of the row. */
    private void detached(Object entity, @Nullable EntityEntry entry) {
        if (entry != null && entry.getLoadedState() != null && entry.isExistsInDatabase()
                && session.isTransactionInProgress()) {
            DetachedEntities.rememberStored(entity, entry, session);
        }
    }

    @Override
    public void end() {
        BY_SESSION.remove(session);
    }
}

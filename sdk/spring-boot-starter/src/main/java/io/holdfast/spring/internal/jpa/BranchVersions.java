package io.holdfast.spring.internal.jpa;

import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostUpdateEvent;
import org.hibernate.event.spi.PostUpdateEventListener;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps the optimistic locks of a session through the refresh that follows a global transaction. An entity takes a newer version only if the
 * branches of that transaction have made every update in between. Otherwise a later write would erase that of another request. Thread-safe.
 */
public final class BranchVersions implements PostUpdateEventListener {

    /** The caller reads them within its wait for the Confirms. */
    private static final int MAX_UPDATES = 20_000;

    /** Its return type differs between Hibernate 6 and 7. */
    private static final Method SESSION = ClassUtils.getMethod(PostUpdateEvent.class, "getSession");

    private record Update(String gid, String entityName, Object id, @Nullable Object fromVersion) {}

    /** The versions that the operations of this process have committed most recently. */
    private static final Map<Update, Object> COMMITTED = Collections.synchronizedMap(new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Update, Object> eldest) {
            return size() > MAX_UPDATES;
        }
    });

    private BranchVersions() {
    }

    public static void watch(EventListenerRegistry events) {
        events.appendListeners(EventType.POST_UPDATE, new BranchVersions());
    }

    @Override
    public void onPostUpdate(PostUpdateEvent event) {
        EntityPersister persister = event.getPersister();
        if (!persister.isVersioned() || event.getOldState() == null || ClientRuntime.operation() == null) {
            return;
        }
        Object before = event.getOldState()[EntityState.versionIndex(persister)];
        Object after = persister.getVersion(event.getEntity());
        // An update of attributes that are excluded from locking keeps the version.
        if (after != null && !after.equals(before)
                && ReflectionUtils.invokeMethod(SESSION, event) instanceof SessionImplementor session) {
            session.getEventListenerManager().addListener(new Pending(
                    new Update(TransactionContext.current().gid(), persister.getEntityName(), event.getId(), before),
                    after));
        }
    }

    @Override
    public boolean requiresPostCommitHandling(EntityPersister persister) {
        return false;
    }

    /** Its session may have further transactions. */
    private static final class Pending implements SessionEventListener {

        private static final long serialVersionUID = 1L;

        private transient @Nullable Update update;
        private final transient Object version;

        Pending(Update update, Object version) {
            this.update = update;
            this.version = version;
        }

        @Override
        public void transactionCompletion(boolean isCommitted) {
            if (isCommitted && update != null) {
                COMMITTED.put(update, version);
            }
            update = null;
        }
    }

    /** The result restores the versions that others have changed, and is run after the refresh. */
    static Runnable beforeRefresh(SharedSessionContractImplementor session, String gid) {
        Map<Object, Object> versions = new IdentityHashMap<>();
        StaleEntities.loadedBy(session).forEach((entity, entry) -> {
            if (entry.getVersion() != null) {
                versions.put(entity, entry.getVersion());
            }
        });
        return () -> versions.forEach((entity, version) -> {
            EntityEntry entry = session.getPersistenceContextInternal().getEntry(entity);
            if (entry != null && EntityState.isLoaded(entry) && !leadsTo(entry, version, gid)) {
                EntityState.setVersion(entity, entry, version);
            }
        });
    }

    private static boolean leadsTo(EntityEntry refreshed, Object before, String gid) {
        EntityPersister persister = refreshed.getPersister();
        Object version = before;
        while (!persister.getVersionType().isEqual(version, refreshed.getVersion())) {
            Object next = COMMITTED.get(new Update(gid, persister.getEntityName(), refreshed.getId(), version));
            if (next == null) {
                return false;
            }
            version = next;
        }
        return true;
    }
}

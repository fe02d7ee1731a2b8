package io.holdfast.spring.internal.jpa;

import io.holdfast.api.Operation;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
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
 * Trys of that transaction have made every update in between, as called beans would have. Otherwise a later write could erase a Confirm or another
 * request. Thread-safe.
 */
public final class BranchVersions implements PostUpdateEventListener {

    /** The caller reads them within its wait for the Confirms. */
    private static final int MAX_UPDATES = 20_000;

    /** Its return type differs between Hibernate 6 and 7. */
    private static final Method SESSION = ClassUtils.getMethod(PostUpdateEvent.class, "getSession");

    private record Update(String gid, String entityName, Object id, @Nullable Object fromVersion) {}

    private record Result(Object version, boolean isOfTry) {}

    /** The versions that the operations of this process have committed most recently. */
    private static final Map<Update, Result> COMMITTED = Collections.synchronizedMap(new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Update, Result> eldest) {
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
                    new Result(after, ClientRuntime.operation() == Operation.TRY)));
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
        private final transient Result result;

        Pending(Update update, Result result) {
            this.update = update;
            this.result = result;
        }

        @Override
        public void transactionCompletion(boolean isCommitted) {
            if (isCommitted && update != null) {
                COMMITTED.put(update, result);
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
            if (entry != null && EntityState.isLoaded(entry)
                    && !leadsTo(entry, version, entry.getVersion(), gid, Result::isOfTry)) {
                EntityState.setVersion(entity, entry, version);
            }
        });
    }

    /** Whether a row has a newer version that the branches of a transaction are not known to have written. */
    static boolean hasForeignUpdate(EntityEntry entry, Object copy, String gid) {
        return entry.getVersion() != null
                && !leadsTo(entry, entry.getVersion(), entry.getPersister().getVersion(copy), gid, result -> true);
    }

    /** Whether a branch of a transaction is known to have updated an entity. It takes linear time. */
    static boolean hasUpdated(String gid, EntityEntry entry) {
        synchronized (COMMITTED) {
            return COMMITTED.keySet().stream().anyMatch(update -> update.gid().equals(gid)
                    && update.id().equals(entry.getId()) && update.entityName().equals(entry.getEntityName()));
        }
    }

    private static boolean leadsTo(EntityEntry entry, Object before, Object after, String gid,
            Predicate<Result> counts) {
        EntityPersister persister = entry.getPersister();
        Object version = before;
        while (!persister.getVersionType().isEqual(version, after)) {
            Result next = COMMITTED.get(new Update(gid, persister.getEntityName(), entry.getId(), version));
            if (next == null || !counts.test(next)) {
                return false;
            }
            version = next.version();
        }
        return true;
    }
}

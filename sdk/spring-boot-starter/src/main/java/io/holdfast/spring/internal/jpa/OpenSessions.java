package io.holdfast.spring.internal.jpa;

import io.holdfast.spring.internal.jdbc.BoundConnections;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.hibernate.resource.jdbc.spi.PhysicalConnectionHandlingMode;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The sessions of Hibernate that web requests have open, as {@code spring.jpa.open-in-view} does. After its first query such a session keeps
 * a connection. Callers that wait for participants would hold the whole pool, and the participants would wait for a connection.
 */
public final class OpenSessions {

    /** Hibernate enables it for {@code @TenantId}. */
    private static final String TENANT_FILTER = "_tenantId";

    private OpenSessions() {
    }

    /** @param resources what Spring has bound to the thread, which has no database transaction */
    public static void giveBackConnections(Collection<Object> resources) {
        // After a listener's own transaction, Spring reports none, although other libraries still share the connection of the ended one.
        if (BoundConnections.isHeldByManager()) {
            return;
        }
        for (Object resource : resources) {
            if (resource instanceof EntityManagerHolder holder && holder.getEntityManager().isOpen()) {
                giveBackConnection(holder.getEntityManager());
            }
        }
    }

    private static void giveBackConnection(EntityManager manager) {
        SharedSessionContractImplementor session;
        try {
            session = manager.unwrap(SharedSessionContractImplementor.class);
        } catch (PersistenceException e) {
            // This manager is not one of Hibernate.
            return;
        }
        LogicalConnectionImplementor connection = session.getJdbcCoordinator().getLogicalConnection();
        // The next query takes a connection again. A result that is still read needs the present one.
        if (connection.getConnectionHandlingMode() == PhysicalConnectionHandlingMode.DELAYED_ACQUISITION_AND_HOLD
                && connection.isPhysicallyConnected() && !connection.getResourceRegistry().hasRegisteredResources()) {
            connection.manualDisconnect();
        }
    }

    /** The sessions of Hibernate that Spring has bound to this thread. */
    public static List<SharedSessionContractImplementor> ofThread() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .filter(EntityManagerHolder.class::isInstance)
                .map(holder -> ((EntityManagerHolder) holder).getEntityManager()).filter(EntityManager::isOpen)
                .map(EntityManager::getDelegate).filter(SharedSessionContractImplementor.class::isInstance)
                .map(SharedSessionContractImplementor.class::cast).toList();
    }

    /** The connection for the next statement of this thread's session of a factory; null without such a session. */
    public static @Nullable Connection connection(EntityManagerFactory factory) {
        return ofThread().stream().filter(session -> session.getFactory().equals(factory)).findFirst()
                .map(session -> session.getJdbcCoordinator().getLogicalConnection().getPhysicalConnection())
                .orElse(null);
    }

    /** The entities of this thread's sessions whose rows are locked. */
    public static Set<Object> lockedEntities() {
        Set<Object> locked = Collections.newSetFromMap(new IdentityHashMap<>());
        ofThread().forEach(session -> StaleEntities.loadedBy(session).forEach((entity, entry) -> {
            if (entry.getLockMode().greaterThan(LockMode.OPTIMISTIC_FORCE_INCREMENT)) {
                locked.add(entity);
            }
        }));
        return locked;
    }

    /** The filters that the application has enabled in the sessions of this thread. */
    public static Stream<String> enabledFilters() {
        return ofThread().stream().flatMap(session -> session.getLoadQueryInfluencers().getEnabledFilterNames().stream()
                .filter(name -> !name.equals(TENANT_FILTER)
                        && !session.getFactory().getFilterDefinition(name).isAutoEnabled()));
    }

    /** Whether the sessions of this thread hold entities. */
    public static boolean haveEntities() {
        return ofThread().stream()
                .anyMatch(session -> session.getPersistenceContextInternal().getNumberOfManagedEntities() > 0);
    }

    public static boolean isFlushing() {
        return ofThread().stream().anyMatch(session -> session.getPersistenceContextInternal().isFlushing());
    }

    /** Skips a session that has more entities, or cannot be flushed now. Returns the others. */
    public static List<SharedSessionContractImplementor> flush(int maxEntities) {
        return flush(ofThread(), maxEntities);
    }

    /** Flushes the sessions that a commit would flush. */
    public static void flushAsCommit() {
        flush(ofThread().stream().filter(session -> session.getHibernateFlushMode() != FlushMode.MANUAL).toList(),
                Integer.MAX_VALUE);
    }

    private static List<SharedSessionContractImplementor> flush(List<SharedSessionContractImplementor> sessions,
            int maxEntities) {
        List<SharedSessionContractImplementor> flushed = new ArrayList<>(1);
        for (SharedSessionContractImplementor session : sessions) {
            int entities = session.getPersistenceContextInternal().getNumberOfManagedEntities();
            if (entities > 0 && entities <= maxEntities && session.isTransactionInProgress()
                    && !TransactionSynchronizationManager.isCurrentTransactionReadOnly() && !isInEntityCallback()) {
                try {
                    ((Session) session).flush();
                    flushed.add(session);
                } catch (RuntimeException e) {
                    throw DataAccessUtils.translateIfNecessary(e, new HibernateJpaDialect());
                }
            }
        }
        return flushed;
    }

    static boolean isInEntityCallback() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("org.hibernate.")));
    }

    /** Whether the commit would leave a session unflushed. */
    public static boolean haveManualFlushMode() {
        return ofThread().stream().anyMatch(session -> session.getHibernateFlushMode() == FlushMode.MANUAL);
    }
}

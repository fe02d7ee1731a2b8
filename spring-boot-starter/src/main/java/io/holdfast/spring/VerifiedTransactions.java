package io.holdfast.spring;

import io.holdfast.fence.GuardedConnection;
import io.holdfast.fence.Transactions;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.Field;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps application code from ending the Spring transaction of a branch, and lets the fence verify the transaction after the application's
 * callbacks have run. Thread-safe.
 */
final class VerifiedTransactions implements Transactions {

    private static final boolean HAS_JPA = isPresent("org.springframework.orm.jpa.EntityManagerHolder")
            && isPresent("jakarta.persistence.EntityManager");
    /** The holder has no public setter, and a second holder would lose its timeout and its rollback-only flag. */
    private static final Field CONNECTION = Objects
            .requireNonNull(ReflectionUtils.findField(ConnectionHolder.class, "currentConnection"));

    private static final String TENANT_CONNECTIONS = "hibernate.multi_tenant_connection_provider";

    static {
        ReflectionUtils.makeAccessible(CONNECTION);
    }

    private final Transactions transactions;
    private final DataSource database;

    private final ListableBeanFactory beans;
    private volatile @Nullable Boolean hasTenantConnections;

    VerifiedTransactions(Transactions transactions, DataSource database, ListableBeanFactory beans) {
        this.beans = beans;
        this.transactions = transactions;
        this.database = database;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, VerifiedTransactions.class.getClassLoader());
    }

    @Override
    public <T> T run(Duration timeout, Body<T> body) throws Exception {
        // It would take over the connection, and ignore the commit.
        requireNoDynamicTransaction();
        return transactions.run(timeout, connection -> {
            if (!(TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder)) {
                return body.run(connection);
            }
            Connection bound = holder.getConnection();
            ReflectionUtils.setField(CONNECTION, holder,
                    GuardedConnection.of(bound, VerifiedTransactions::requireNoDynamicTransaction));
            try {
                return body.run(connection);
            } finally {
                ReflectionUtils.setField(CONNECTION, holder, bound);
            }
        });
    }

    private static void requireNoDynamicTransaction() {
        if (DynamicTransactions.isOpen()) {
            throw new IllegalStateException("@DSTransactional cannot roll back within the transaction of a branch."
                    + " Use @Transactional there, and a branch for each database");
        }
    }

    /** Listeners, MyBatis batches and entity callbacks still run statements after the method has returned. */
    @Override
    public void beforeCommit(LastStatement last) throws SQLException {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            last.run();
            return;
        }
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                if (HAS_JPA) {
                    flushEntities();
                }
                try {
                    last.run();
                } catch (SQLException e) {
                    throw new UncategorizedSQLException("Verifying the transaction of a branch", null, e);
                }
            }
        });
    }

    @Override
    public @Nullable Connection currentConnection() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && TransactionSynchronizationManager.getResource(database) instanceof ConnectionHolder holder
                        ? holder.getConnection()
                        : null;
    }

    @Override
    public boolean selectsDatabase() {
        Boolean known = hasTenantConnections;
        if (known == null) {
            known = HAS_JPA && beans.getBeanProvider(EntityManagerFactory.class).stream()
                    .anyMatch(factory -> factory.getProperties().containsKey(TENANT_CONNECTIONS));
            hasTenantConnections = known;
        }
        return known;
    }

    private static void flushEntities() {
        for (Object resource : TransactionSynchronizationManager.getResourceMap().values().toArray()) {
            if (resource instanceof EntityManagerHolder holder && holder.getEntityManager().isJoinedToTransaction()) {
                holder.getEntityManager().flush();
            }
        }
    }
}

package io.holdfast.spring.internal.jdbc;

import io.holdfast.fence.internal.workflow.RecordedSteps;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Gives JdbcTemplate and MyBatis read-only connections between two steps of a workflow. Belongs to the thread of the workflow. */
public final class BetweenSteps implements TransactionSynchronization {

    private static final Logger LOG = LoggerFactory.getLogger(BetweenSteps.class);
    /** A scope without a transaction. Spring suspends it when a read-only transaction begins. */
    private static final TransactionDefinition SCOPE = new DefaultTransactionDefinition(
            TransactionDefinition.PROPAGATION_NOT_SUPPORTED);

    private final DataSource database;
    private final ReadingConnection connection;
    private final ConnectionHolder holder;

    private BetweenSteps(DataSource database) {
        this.database = database;
        connection = new ReadingConnection(database::getConnection, BetweenSteps::refusal);
        holder = new ConnectionHolder(connection.handle()) {
            @Override
            public void released() {
                super.released();
                if (!isOpen()) {
                    release();
                }
            }
        };
        holder.setSynchronizedWithTransaction(true);
    }

    public static IllegalStateException refusal() {
        return RecordedSteps.refusal(
                "a statement writes between the steps of a workflow, so each replay would repeat it. Move it into a"
                        + " step");
    }

    /** Returns the action that allows writes again. */
    public static Runnable begin(DataSource fenced, List<DataSource> others) {
        DataSourceTransactionManager manager = new DataSourceTransactionManager(fenced);
        TransactionStatus scope = manager.getTransaction(SCOPE);
        List<DataSource> databases = new ArrayList<>(others);
        databases.add(fenced);
        List<BetweenSteps> guards = new ArrayList<>();
        for (DataSource database : databases) {
            if (!TransactionSynchronizationManager.hasResource(database)) {
                BetweenSteps guard = new BetweenSteps(database);
                guard.resume();
                TransactionSynchronizationManager.registerSynchronization(guard);
                guards.add(guard);
            }
        }
        return () -> {
            try {
                manager.commit(scope);
            } finally {
                guards.forEach(BetweenSteps::suspend);
            }
        };
    }

    @Override
    public void suspend() {
        TransactionSynchronizationManager.unbindResourceIfPossible(database);
        release();
    }

    @Override
    public void resume() {
        TransactionSynchronizationManager.bindResource(database, holder);
    }

    private void release() {
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.debug("A read-only connection could not be closed", e);
        }
    }
}

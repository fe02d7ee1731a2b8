package io.holdfast.examples.participant;

import io.holdfast.components.Sql;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.JdbcFence;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * Runs the business behind Holdfast's fence: the row of the fence, the effect and its log entry share one local transaction. Thread-safe.
 */
public final class BranchFence implements FencedStore {
    private final JdbcFence fence;
    private final DataSource dataSource;

    /** Uses an existing table. */
    BranchFence(DataSource dataSource, Dialect dialect) {
        this.fence = JdbcFence.on(dialect);
        this.dataSource = dataSource;
    }

    /** Creates the fence and its table in the participant's own database. */
    public static BranchFence in(DataSource dataSource, Dialect dialect) throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            createTable(connection, dialect);
        }
        return new BranchFence(dataSource, dialect);
    }

    /** Creates the table of the fence in the connection's current schema. */
    public static void createTable(Connection connection, Dialect dialect) throws SQLException {
        for (String sql : JdbcFence.on(dialect).createTableSql()) {
            Sql.update(connection, sql);
        }
    }

    @Override
    public FenceResult deliver(Delivery delivery, Route route) throws SQLException, RejectedException {
        return route.fenced() ? runFenced(delivery, route.effect()) : runUnfenced(delivery, route.effect());
    }

    private FenceResult runFenced(Delivery delivery, LocalEffect effect) throws SQLException, RejectedException {
        BranchCall call = new BranchCall(delivery.gid(), delivery.branchId(), delivery.operation());
        return fence.<RejectedException>inTransaction(dataSource, call,
                connection -> effect.apply(connection, delivery));
    }

    private FenceResult runUnfenced(Delivery delivery, LocalEffect effect) throws SQLException, RejectedException {
        try (Connection connection = dataSource.getConnection()) {
            connection.setAutoCommit(false);
            try {
                effect.apply(connection, delivery);
                connection.commit();
            } catch (Throwable e) {
                connection.rollback();
                throw e;
            }
        }
        return FenceResult.RAN;
    }
}

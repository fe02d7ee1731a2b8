package driver;

import com.mysql.cj.jdbc.JdbcConnection;
import com.zaxxer.hikari.HikariDataSource;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Types;
import javax.sql.DataSource;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.tm.TransactionManagerHolder;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.apache.seata.tm.api.transaction.SuspendedResourcesHolder;
import org.postgresql.PGConnection;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.retry.support.RetryTemplate;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Uses a connection in the ways that a test lists, correct or not. */
final class Sessions {

    private final Connection original;
    private final String xid = RootContext.getXID();
    private Connection connection;

    private Sessions(Connection connection) {
        original = connection;
        this.connection = connection;
    }

    static Object proxied(ApplicationContext beans, String... steps) throws Exception {
        return run(beans.getBean(Databases.class).source("orders"), steps);
    }

    static Object unproxied(ApplicationContext beans, String... steps) throws Exception {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(System.getProperty("driver.url").replace("DATABASE", "orders"));
            pool.setMaximumPoolSize(1);
            pool.setConnectionInitSql("create temporary table scratch (id int)");
            return run(pool, steps);
        }
    }

    static Object locked(ApplicationContext beans, String... steps) throws Exception {
        return beans.getBean(Boundaries.class).locked(() -> (String) proxied(beans, steps));
    }

    /** Takes a statement, after which a transactional method commits through the transaction manager. */
    static Object commitEarly(ApplicationContext beans, String... statement) throws Exception {
        return beans.getBean(Boundaries.class).transactional(() -> proxied(beans, statement).toString()
                + TransactionManagerHolder.get().commit(RootContext.getXID()));
    }

    /** Within a local transaction, retries an attempt that fails {@code before} or {@code after} its statement. */
    static Object retried(ApplicationContext beans, String... arguments) {
        DataSource source = beans.getBean(Databases.class).source("orders");
        return new TransactionTemplate(new DataSourceTransactionManager(source))
                .execute(status -> new RetryTemplate().execute(attempt -> {
                    boolean fails = attempt.getRetryCount() == 0;
                    if (!fails || arguments[0].equals("after")) {
                        new JdbcTemplate(source).update(arguments[1]);
                    }
                    if (fails) {
                        throw new IllegalStateException("planned failure of an attempt");
                    }
                    return "done";
                }));
    }

    /** Runs the first statement in a local transaction of Spring, and the second after its completion. */
    static Object withListener(ApplicationContext beans, String... sql) {
        DataSource source = beans.getBean(Databases.class).source("orders");
        JdbcTemplate jdbc = new JdbcTemplate(source);
        return new TransactionTemplate(new DataSourceTransactionManager(source)).execute(status -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCompletion() {
                    if (sql.length > 2) {
                        throw new IllegalStateException(sql[2]);
                    }
                }

                @Override
                public void afterCompletion(int outcome) {
                    jdbc.update(sql[1]);
                }
            });
            return jdbc.update(sql[0]);
        });
    }

    /** Runs the statement in a global transaction that a listener begins with the given local propagation. */
    static Object beginInListener(ApplicationContext beans, String... arguments) {
        DataSource source = beans.getBean(Databases.class).source("orders");
        TransactionTemplate local = new TransactionTemplate(new DataSourceTransactionManager(source));
        return local.execute(status -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int outcome) {
                    local.setPropagationBehaviorName("PROPAGATION_" + arguments[1]);
                    local.executeWithoutResult(inner -> {
                        try {
                            beans.getBean(Boundaries.class).transactional(() -> run(source, arguments[0]));
                        } catch (Exception e) {
                            throw new IllegalStateException(e);
                        }
                    });
                }
            });
            return "";
        });
    }

    static Object lockedWithListener(ApplicationContext beans, String... sql) throws Exception {
        return beans.getBean(Boundaries.class).locked(() -> withListener(beans, sql).toString());
    }

    /** Takes a query, and the local propagation with which it runs while a Spring transaction has suspended its xid. */
    static Object readWhileSuspended(ApplicationContext beans, String... arguments) {
        DataSource source = beans.getBean(Databases.class).source("orders");
        TransactionTemplate local = new TransactionTemplate(new DataSourceTransactionManager(source));
        return local.execute(outer -> {
            String suspended = RootContext.unbind();
            try {
                local.setPropagationBehaviorName("PROPAGATION_" + arguments[1]);
                return local.execute(inner -> new JdbcTemplate(source).queryForObject(arguments[0], String.class));
            } finally {
                RootContext.bind(suspended);
            }
        });
    }

    static Object rollbackOnly(ApplicationContext beans, String... none) {
        new TransactionTemplate(new DataSourceTransactionManager(beans.getBean(Databases.class).source("orders")))
                .executeWithoutResult(status -> status.setRollbackOnly());
        return "";
    }

    /** Takes whether the transaction is read-only. It fails before any statement. */
    static Object caughtFailure(ApplicationContext beans, String... isReadOnly) {
        TransactionTemplate local = new TransactionTemplate(
                new DataSourceTransactionManager(beans.getBean(Databases.class).source("orders")));
        local.setReadOnly(Boolean.parseBoolean(isReadOnly[0]));
        try {
            return local.execute(status -> {
                throw new ArithmeticException("insufficient funds");
            });
        } catch (ArithmeticException e) {
            return e.getMessage();
        }
    }

    static Object beginInLocalTransaction(ApplicationContext beans, String... lockedSteps) throws Exception {
        DataSourceTransactionManager local = new DataSourceTransactionManager(
                beans.getBean(Databases.class).source("orders"));
        var status = local.getTransaction(null);
        try {
            return lockedSteps.length > 0
                    ? locked(beans, lockedSteps)
                    : beans.getBean(Boundaries.class).transactional(RootContext::getXID);
        } finally {
            local.rollback(status);
        }
    }

    /** Returns the messages of the SQL errors, which it catches as a careless application would. */
    static String run(DataSource source, String... steps) throws Exception {
        StringBuilder errors = new StringBuilder();
        try (Connection connection = source.getConnection()) {
            Sessions session = new Sessions(connection);
            for (String step : steps) {
                String[] parts = step.split(": ", 2);
                try {
                    session.step(parts[0], parts[parts.length - 1]);
                } catch (SQLException e) {
                    errors.append(e.getMessage());
                }
            }
        } finally {
            RootContext.unbindBranchType();
        }
        return errors.toString();
    }

    private void step(String name, String argument) throws Exception {
        switch (name) {
            case "begin" -> connection.setAutoCommit(false);
            case "autoCommit" -> connection.setAutoCommit(true);
            case "isolation" -> connection.setTransactionIsolation(Integer.parseInt(argument));
            case "commit" -> connection.commit();
            case "rollback" -> connection.rollback();
            case "rollbackToSavepoint" -> connection.rollback(connection.setSavepoint());
            case "nested" -> {
                Savepoint savepoint = connection.setSavepoint();
                String[] parts = argument.split(": ", 2);
                step(parts[0], parts[parts.length - 1]);
                connection.releaseSavepoint(savepoint);
            }
            case "readOnly" -> connection.setReadOnly(true);
            case "driverAutoCommit" ->
                connection.unwrap(Connection.class).setAutoCommit(Boolean.parseBoolean(argument));
            case "unwrap" -> connection = connection.createStatement().getConnection();
            case "wrap" -> connection = original;
            case "bind" -> RootContext.bind(argument);
            case "include" -> Provider.include();
            case "unbind" -> RootContext.unbind();
            case "suspend" -> GlobalTransactionContext.getCurrentOrCreate().suspend();
            case "resume" -> GlobalTransactionContext.getCurrentOrCreate().resume(new SuspendedResourcesHolder(xid));
            case "globalBegin" -> GlobalTransactionContext.createNew().begin();
            case "globalCommit" -> GlobalTransactionContext.reload(xid).commit();
            case "reloadRollback" -> Declarations.rollBackThroughReload();
            case "reloadCommit" -> GlobalTransactionContext.reload(RootContext.getXID()).commit();
            case "current" -> {
                Object transaction = GlobalTransactionContext.getCurrentOrCreate();
                for (String method : argument.split(" ")) {
                    try {
                        ReflectionTestUtils.invokeMethod(transaction, method);
                    } catch (IllegalStateException e) {
                        throw new SQLException(e);
                    }
                }
            }
            case "mode" -> RootContext.bindBranchType(BranchType.valueOf(argument));
            case "elsewhere" -> new JdbcTemplate(Databases.pool("orders")).update(argument);
            case "exists" -> {
                if (!connection.createStatement().executeQuery(argument).next()) {
                    throw new SQLException("no row");
                }
            }
            case "plain" -> connection.createStatement().execute(argument);
            case "large" -> connection.unwrap(Connection.class).prepareStatement(argument).executeLargeUpdate();
            case "call" -> connection.prepareCall(argument).execute();
            case "copy" -> connection.unwrap(PGConnection.class).getCopyAPI().copyIn("copy account from stdin",
                    new StringReader(argument));
            case "blob" -> connection.prepareStatement("select ?").setBlob(1, new ByteArrayInputStream(new byte[1]));
            case "stream" -> {
                try (Statement statement = connection.createStatement()) {
                    statement.setFetchSize(Integer.MIN_VALUE);
                    statement.executeQuery(argument).next();
                }
            }
            case "killSession" -> {
                try (Connection other = DriverManager
                        .getConnection(System.getProperty("driver.url").replace("DATABASE", "orders"))) {
                    other.createStatement().execute("kill " + connection.unwrap(JdbcConnection.class).getId());
                }
                // Druid would disable the connection if it saw this failure.
                connection.unwrap(JdbcConnection.class).createStatement().execute("select 1");
            }
            case "bound" -> bind(argument.split(" \\| "));
            case "batch" -> {
                Statement statement = connection.createStatement();
                statement.addBatch(argument);
                statement.executeBatch();
            }
            case "updateRow" -> {
                ResultSet rows = connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
                        .executeQuery(argument);
                rows.next();
                rows.updateInt("balance", 0);
                rows.updateRow();
            }
            default -> connection.prepareStatement(argument).execute();
        }
    }

    /** Takes a statement and its sets of integer parameters, of which several form a batch. */
    private void bind(String... sqlAndSets) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sqlAndSets[0]);
        for (int set = 1; set < sqlAndSets.length; set++) {
            String[] values = sqlAndSets[set].split(",");
            for (int i = 0; i < values.length; i++) {
                if (values[i].equals("null")) {
                    statement.setNull(i + 1, Types.INTEGER);
                } else {
                    statement.setInt(i + 1, Integer.parseInt(values[i]));
                }
            }
            if (sqlAndSets.length == 2) {
                statement.executeUpdate();
                return;
            }
            statement.addBatch();
        }
        statement.executeBatch();
    }

    /** Runs the statement in the given mode, with a data source that a thread-local value routes. A fourth argument selects auto-commit. */
    static Object routed(ApplicationContext beans, String... arguments) {
        ThreadLocal<String> tenant = new InheritableThreadLocal<>();
        DataSource source = new DelegatingDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                return Databases.pool(tenant.get() == null ? arguments[1] : tenant.get()).getConnection();
            }
        };
        tenant.set("orders");
        RootContext.bindBranchType(BranchType.valueOf(arguments[0]));
        try {
            TransactionOperations local = arguments.length > 3
                    ? TransactionOperations.withoutTransaction()
                    : new TransactionTemplate(new DataSourceTransactionManager(source));
            return local.execute(status -> new JdbcTemplate(source).update(arguments[2]));
        } finally {
            RootContext.unbindBranchType();
        }
    }
}

package driver;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.apache.seata.rm.datasource.xa.DataSourceProxyXA;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** JDBC calls on an XA connection that stays open between scenarios. Each pool has two connections. */
final class XaScripts {

    private static final int POOL_SIZE = 2;
    private static final int POOL_WAIT_MILLIS = 30_000;
    private static final Map<String, DataSourceProxyXA> SOURCES = new HashMap<>();

    private static volatile DataSourceProxyXA source;
    private static volatile Connection connection;

    private XaScripts() {
    }

    /** Selects {@code orders} with HikariCP, or {@code billing} with Druid. */
    static synchronized Object use(ApplicationContext beans, String... database) {
        source = SOURCES.computeIfAbsent(database[0], name -> new DataSourceProxyXA(pool(name)));
        return "";
    }

    private static DataSource pool(String name) {
        DruidDataSource druid = (DruidDataSource) Databases.pool(name);
        if (name.equals("billing")) {
            druid.setMaxActive(POOL_SIZE);
            druid.setMaxWait(POOL_WAIT_MILLIS);
            druid.setRemoveAbandoned(true);
            return druid;
        }
        HikariDataSource hikari = new HikariDataSource();
        hikari.setJdbcUrl(druid.getUrl());
        hikari.setMaximumPoolSize(POOL_SIZE);
        hikari.setConnectionTimeout(POOL_WAIT_MILLIS);
        return hikari;
    }

    /** Continues after an exception, and returns a line for each exception and each row of a query. */
    static Object run(ApplicationContext beans, String... steps) {
        StringBuilder output = new StringBuilder();
        for (String step : steps) {
            try {
                perform(step, output);
            } catch (SQLException e) {
                e.printStackTrace();
                output.append("failed: ").append(step).append('\n');
            }
        }
        return output;
    }

    private static void perform(String step, StringBuilder output) throws SQLException {
        switch (step) {
            case "open" -> connection = source.getConnection();
            case "readOnly" -> connection.setReadOnly(true);
            case "begin" -> connection.setAutoCommit(false);
            case "commit" -> connection.commit();
            case "rollback" -> connection.rollback();
            case "autoCommit" -> connection.setAutoCommit(true);
            case "close" -> connection.close();
            case "removeAbandoned" -> removeAbandoned((DruidDataSource) source.getTargetDataSource());
            default -> execute(step, output);
        }
    }

    private static void execute(String sql, StringBuilder output) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    output.append(rows.getString(1)).append('\n');
                }
            }
        }
    }

    private static void removeAbandoned(DruidDataSource pool) {
        long timeout = pool.getRemoveAbandonedTimeoutMillis();
        pool.setRemoveAbandonedTimeoutMillis(0);
        pool.removeAbandoned();
        pool.setRemoveAbandonedTimeoutMillis(timeout);
    }

    /** Borrows all connections of the pool, and runs one of two statements on each. */
    static Object onEachConnection(ApplicationContext beans, String... statements) throws SQLException {
        try (Connection first = source.getConnection(); Connection second = source.getConnection()) {
            return first.createStatement().executeUpdate(statements[0])
                    + second.createStatement().executeUpdate(statements[1]);
        }
    }

    /** Runs the statements in a transaction of Spring. */
    static Object inSpring(ApplicationContext beans, String... statements) {
        return new TransactionTemplate(new DataSourceTransactionManager(source)).execute(status -> {
            List.of(statements).forEach(new JdbcTemplate(source)::update);
            return "";
        });
    }

    /** Runs the second statement if the first has found a duplicate, each on a connection of its own. */
    static Object insertOrUpdate(ApplicationContext beans, String... statements) {
        try {
            return new JdbcTemplate(source).update(statements[0]);
        } catch (DuplicateKeyException e) {
            return new JdbcTemplate(source).update(statements[1]);
        }
    }

    static Object firstRow(ApplicationContext beans, String... query) {
        JdbcTemplate jdbc = new JdbcTemplate(source);
        jdbc.setMaxRows(1);
        return jdbc.queryForList(query[0], String.class);
    }

    /** Runs the steps in the interceptor of {@code @CombineTransactional}, which older clients lack. */
    static Object combined(ApplicationContext beans, String... steps) throws ReflectiveOperationException {
        String api = "org.apache.seata.integration.tx.api.interceptor.";
        Callable<Object> work = () -> run(beans, steps);
        Object invocation = Class.forName(api + "DefaultInvocationWrapper").getConstructors()[0].newInstance(null, work,
                Callable.class.getMethod("call"), new Object[0]);
        Object handler = Class.forName(api + "handler.CombineTransactionalInterceptorHandler").getConstructors()[0]
                .newInstance(Set.of("call"));
        return handler.getClass().getMethod("invoke", Class.forName(api + "InvocationWrapper")).invoke(handler,
                invocation);
    }
}

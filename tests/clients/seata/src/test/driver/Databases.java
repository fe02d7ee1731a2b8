package driver;

import com.alibaba.druid.pool.DruidDataSource;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.apache.seata.rm.datasource.DataSourceProxy;
import org.apache.seata.rm.datasource.xa.DataSourceProxyXA;

/** Runs SQL through Seata's AT and XA data sources. */
public final class Databases {

    private static final int POOL_SIZE = 60;
    private static final ThreadLocal<Boolean> LOSES_ACKNOWLEDGEMENT = ThreadLocal.withInitial(() -> false);

    private final Map<String, DataSource> sources = new HashMap<>();

    /** @param mode {@code at}, {@code xa}, or {@code none} for an application without such branches */
    void open(String mode, String... names) {
        for (String name : names) {
            if (mode.equals("at")) {
                sources.put(name, new DataSourceProxy(intercepted(DataSource.class, pool(name), "getConnection",
                        connection -> intercepted(Connection.class, (Connection) connection, "commit",
                                Databases::acknowledge))));
            } else if (mode.equals("xa")) {
                sources.put(name, new DataSourceProxyXA(pool(name)));
            }
        }
    }

    DataSource source(String name) {
        return sources.get(name);
    }

    static DataSource pool(String name) {
        DruidDataSource pool = new DruidDataSource();
        // Some versions of Druid give up on a statement after ten seconds, which a queue of writers can exceed.
        pool.setUrl(System.getProperty("driver.url").replace("DATABASE", name) + "&socketTimeout=600000");
        pool.setMaxActive(POOL_SIZE);
        pool.setTestWhileIdle(false);
        return pool;
    }

    void autoCommit(String database, String sql) throws SQLException {
        try (Connection connection = sources.get(database).getConnection()) {
            execute(connection, sql);
        }
    }

    /** @param lines a statement with one parameter, and the value of each entry */
    void batch(String database, List<String> lines) throws SQLException {
        try (Connection connection = sources.get(database).getConnection();
                PreparedStatement statement = connection.prepareStatement(lines.get(0))) {
            for (String value : lines.subList(1, lines.size())) {
                statement.setString(1, value);
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    void transaction(String database, String... statements) throws SQLException {
        try (Connection connection = sources.get(database).getConnection()) {
            connection.setAutoCommit(false);
            for (String sql : statements) {
                execute(connection, sql);
            }
            connection.commit();
        }
    }

    /** The database commits, but the client sees a failure. */
    void unacknowledged(String database, String sql) throws SQLException {
        LOSES_ACKNOWLEDGEMENT.set(true);
        try {
            transaction(database, sql);
        } finally {
            LOSES_ACKNOWLEDGEMENT.remove();
        }
    }

    void xa(String database, String sql, boolean commits) throws SQLException {
        try (Connection connection = sources.get(database).getConnection()) {
            connection.setAutoCommit(false);
            execute(connection, sql);
            if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
        }
    }

    void xaAfterCaughtError(String database, String sql) throws SQLException {
        try (Connection connection = sources.get(database).getConnection()) {
            connection.setAutoCommit(false);
            execute(connection, sql);
            try {
                execute(connection, "update account set balance = 1 / 0");
            } catch (SQLException expected) {
                connection.commit();
            }
        }
    }

    String read(String database, String sql) throws SQLException {
        try (Connection connection = sources.get(database).getConnection();
                PreparedStatement statement = connection.prepareStatement(sql);
                ResultSet rows = statement.executeQuery()) {
            rows.next();
            return rows.getString(1);
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.execute();
        }
    }

    private static Object acknowledge(Object result) {
        if (LOSES_ACKNOWLEDGEMENT.get()) {
            throw new IllegalStateException("the acknowledgement of the commit was lost");
        }
        return result;
    }

    private static <T> T intercepted(Class<T> type, T target, String methodName, UnaryOperator<Object> after) {
        return type.cast(Proxy.newProxyInstance(Databases.class.getClassLoader(), new Class<?>[]{type},
                (proxy, method, arguments) -> {
                    try {
                        Object result = method.invoke(target, arguments);
                        return method.getName().equals(methodName) ? after.apply(result) : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}

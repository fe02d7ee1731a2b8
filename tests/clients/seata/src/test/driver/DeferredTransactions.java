package driver;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import javax.sql.DataSource;
import org.apache.seata.rm.datasource.DataSourceProxy;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.ReflectionUtils;

/** A transaction manager below Seata's proxy, like that of dynamic-datasource. Its connection ignores each end but its own. */
final class DeferredTransactions {

    private static final Set<String> IGNORED = Set.of("commit", "rollback", "close");
    private static final DataSource POOL = Databases.pool("orders");

    private static Connection open;

    private static final DataSource SOURCE = new DataSourceProxy(new DelegatingDataSource(POOL) {
        @Override
        public Connection getConnection() throws SQLException {
            return open == null
                    ? POOL.getConnection()
                    : (Connection) Proxy.newProxyInstance(getClass().getClassLoader(),
                            new Class<?>[]{Connection.class},
                            (proxy, method, arguments) -> IGNORED.contains(method.getName())
                                    ? null
                                    : ReflectionUtils.invokeMethod(method, open, arguments));
        }
    });

    private DeferredTransactions() {
    }

    /** Runs the steps of {@link Sessions}, and then commits. */
    static Object run(ApplicationContext beans, String... steps) throws Exception {
        try (Connection connection = POOL.getConnection()) {
            connection.setAutoCommit(false);
            open = connection;
            String errors = Sessions.run(SOURCE, steps);
            try {
                connection.commit();
                return errors;
            } catch (SQLException e) {
                return errors + e.getMessage();
            }
        } finally {
            open = null;
        }
    }
}

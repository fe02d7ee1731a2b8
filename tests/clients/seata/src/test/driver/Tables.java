package driver;

import com.alibaba.druid.pool.DruidDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.TimeZone;
import org.apache.seata.rm.datasource.DataSourceProxy;
import org.springframework.context.ApplicationContext;

/** Changes the sessions and the process in which AT branches run. */
final class Tables {

    private static DataSourceProxy source;

    private Tables() {
    }

    /** Opens a database with one connection, so that all later statements share a session. It starts with the given statements. */
    static void open(ApplicationContext beans, String... databaseAndStatements) throws SQLException {
        DruidDataSource pool = (DruidDataSource) Databases.pool(databaseAndStatements[0]);
        pool.setUrl(pool.getUrl() + "&zeroDateTimeBehavior=CONVERT_TO_NULL");
        pool.setMaxActive(1);
        try (Connection connection = pool.getConnection(); Statement statement = connection.createStatement()) {
            for (int i = 1; i < databaseAndStatements.length; i++) {
                statement.execute(databaseAndStatements[i]);
            }
        }
        source = new DataSourceProxy(pool);
    }

    /** Runs a local transaction. */
    static void run(ApplicationContext beans, String... statements) throws SQLException {
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            for (String sql : statements) {
                try (PreparedStatement statement = connection.prepareStatement(sql)) {
                    statement.execute();
                }
            }
            connection.commit();
        }
    }

    /** Takes a statement, and the schema in which its local transaction commits. */
    static void runAndMove(ApplicationContext beans, String... arguments) throws SQLException {
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            connection.prepareStatement(arguments[0]).execute();
            // Each driver ignores one of these, and the Druid of old clients rejects the second.
            connection.setCatalog(arguments[1]);
            connection.unwrap(Connection.class).setSchema(arguments[1]);
            connection.commit();
        }
    }

    static void moveTo(ApplicationContext beans, String... zone) {
        TimeZone.setDefault(TimeZone.getTimeZone(zone[0]));
    }
}

package driver;

import com.alibaba.druid.pool.DruidDataSource;
import java.io.BufferedReader;
import java.io.StringReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.seata.rm.datasource.DataSourceProxy;
import org.apache.seata.rm.datasource.StatementProxy;
import org.springframework.context.ApplicationContext;

/** Runs a script of JDBC calls on one connection of an AT data source. Each line is an operation, a space and its argument. */
public final class Jdbc {

    private static final DruidDataSource POOL = (DruidDataSource) Databases.pool("orders");
    private static final ThreadLocal<Jdbc> RUNNING = new ThreadLocal<>();
    private static final AtomicInteger EXECUTIONS = new AtomicInteger();
    private static final DataSource SOURCE;

    static {
        String rewrites = System.getProperty("driver.rewritesBatches", "false");
        POOL.addConnectionProperty("rewriteBatchedStatements", rewrites);
        POOL.addConnectionProperty("reWriteBatchedInserts", rewrites);
        SOURCE = new DataSourceProxy((DataSource) observed(DataSource.class, POOL));
    }

    private final Connection connection;
    private final List<Object> results = new ArrayList<>();
    private Statement statement;
    private Statement driverStatement;
    private String concurrentSql;

    private Jdbc(Connection connection) {
        this.connection = connection;
    }

    /** Returns the results of the executions. */
    static String run(ApplicationContext beans, String[] script) throws SQLException {
        try (Connection connection = SOURCE.getConnection()) {
            Jdbc jdbc = new Jdbc(connection);
            RUNNING.set(jdbc);
            for (String line : script) {
                String[] parts = line.split(" ", 2);
                jdbc.perform(parts[0], parts[parts.length - 1]);
            }
            return jdbc.results.toString();
        } finally {
            RUNNING.remove();
        }
    }

    /** How often the driver has executed a statement of a script. */
    static int executions(ApplicationContext beans, String[] none) {
        return EXECUTIONS.get();
    }

    private void perform(String operation, String argument) throws SQLException {
        switch (operation) {
            case "readCommitted" -> connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            case "repeatableRead" -> connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            case "autoCommit" -> connection.setAutoCommit(true);
            case "begin" -> connection.setAutoCommit(false);
            case "commit" -> {
                if (!connection.getAutoCommit()) {
                    connection.commit();
                }
            }
            case "prepare" -> use(connection.prepareStatement(argument));
            case "prepareWithKeys" -> use(connection.prepareStatement(argument, Statement.RETURN_GENERATED_KEYS));
            case "create" -> use(connection.createStatement());
            case "set" -> set(argument);
            case "add" -> {
                set(argument);
                prepared().addBatch();
            }
            case "clearBatch" -> statement.clearBatch();
            case "clearParameters" -> prepared().clearParameters();
            case "addText" -> statement.addBatch(argument);
            case "update" -> results.add(prepared().executeUpdate());
            case "updateText" -> results.add(statement.executeUpdate(argument));
            case "execute" -> results.add(prepared().execute()
                    ? firstColumn(statement.getResultSet())
                    : statement.getUpdateCount());
            case "query" -> results.add(firstColumn(prepared().executeQuery()));
            case "batch" -> results.add(Arrays.toString(statement.executeBatch()));
            case "keys" -> results.add(firstColumn(statement.getGeneratedKeys()));
            case "meanwhile" -> concurrentSql = argument;
            default -> throw new IllegalArgumentException("unknown operation " + operation);
        }
    }

    private void use(Statement created) {
        statement = created;
        driverStatement = ((StatementProxy<?>) created).getTargetStatement();
    }

    private PreparedStatement prepared() {
        return (PreparedStatement) statement;
    }

    /** A {@code -} leaves a parameter as it is, and a prefix selects a setter. */
    private void set(String values) throws SQLException {
        int index = 0;
        for (String value : values.split(" ")) {
            index++;
            String rest = value.substring(value.indexOf(':') + 1);
            if (value.matches("\\d+")) {
                prepared().setInt(index, Integer.parseInt(value));
            } else if (value.equals("null")) {
                prepared().setNull(index, Types.VARCHAR);
            } else if (value.startsWith("tokyo:")) {
                prepared().setTimestamp(index, Timestamp.from(Instant.parse(rest)),
                        Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo")));
            } else if (value.startsWith("reader:")) {
                prepared().setCharacterStream(index, new StringReader(rest), rest.length());
            } else if (value.startsWith("stream:")) {
                prepared().setCharacterStream(index, new BufferedReader(new StringReader(rest)), rest.length());
            } else if (!value.equals("-")) {
                prepared().setString(index, value);
            }
        }
    }

    private static List<String> firstColumn(ResultSet rows) throws SQLException {
        List<String> values = new ArrayList<>();
        while (rows.next()) {
            values.add(rows.getString(1));
        }
        return values;
    }

    /** Another session commits after the client has read its before image. */
    private void beforeExecution() throws SQLException {
        EXECUTIONS.incrementAndGet();
        if (concurrentSql != null) {
            try (Connection other = POOL.getConnection(); Statement concurrent = other.createStatement()) {
                concurrent.execute(concurrentSql);
            }
            concurrentSql = null;
        }
    }

    private static Object observed(Class<?> type, Object target) {
        return Proxy.newProxyInstance(Jdbc.class.getClassLoader(), new Class<?>[]{type}, (proxy, method, arguments) -> {
            Jdbc script = RUNNING.get();
            if (script != null && proxy == script.driverStatement && method.getName().startsWith("execute")) {
                script.beforeExecution();
            }
            try {
                Object result = method.invoke(target, arguments);
                Class<?> returned = method.getReturnType();
                return returned == Connection.class || Statement.class.isAssignableFrom(returned)
                        ? observed(returned, result)
                        : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }
}

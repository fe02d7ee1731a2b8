package driver;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.rm.DefaultResourceManager;
import org.apache.seata.rm.datasource.xa.ConnectionProxyXA;
import org.apache.seata.rm.datasource.xa.DataSourceProxyXA;
import org.springframework.context.ApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** JDBC calls on an XA connection that stays open between scenarios. Each pool has one connection, so the next user meets whatever is left on it. */
final class XaScripts {

    private static final Map<String, DataSource> SOURCES = new HashMap<>();

    private static volatile DataSource source;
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
            druid.setMaxActive(1);
            druid.setMaxWait(30_000);
            return druid;
        }
        HikariDataSource hikari = new HikariDataSource();
        hikari.setJdbcUrl(druid.getUrl());
        hikari.setMaximumPoolSize(1);
        return hikari;
    }

    /** Continues after an exception, as a careless application does, and returns the messages. */
    static Object run(ApplicationContext beans, String... steps) {
        StringBuilder errors = new StringBuilder();
        for (String step : steps) {
            try {
                perform(step);
            } catch (SQLException e) {
                e.printStackTrace();
                errors.append(e.getMessage()).append('\n');
            }
        }
        return errors;
    }

    private static void perform(String step) throws SQLException {
        switch (step) {
            case "open" -> connection = source.getConnection();
            case "openUnknownDriver" -> {
                DataSource pool = ((DataSourceProxyXA) source).getTargetDataSource();
                ReflectionTestUtils.setField(source, "dataSource", new TransactionAwareDataSourceProxy(pool));
                try {
                    source.getConnection();
                } finally {
                    ReflectionTestUtils.setField(source, "dataSource", pool);
                }
            }
            case "setReadOnly" -> connection.setReadOnly(true);
            case "begin" -> connection.setAutoCommit(false);
            case "commit" -> connection.commit();
            case "rollback" -> connection.rollback();
            case "close" -> connection.close();
            case "otherSchema" -> connection.unwrap(Connection.class).setSchema("information_schema");
            case "serializable" -> connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            case "repeatableRead" -> connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            case "commitUnwrapped" -> connection.unwrap(Connection.class).commit();
            case "beginUnwrapped" -> connection.unwrap(Connection.class).setAutoCommit(false);
            case "rollbackUnwrapped" -> connection.unwrap(Connection.class).rollback();
            case "setSavepoint" -> connection.setSavepoint();
            case "sqlCommitUnwrapped" -> connection.unwrap(Connection.class).createStatement().execute("commit");
            case "timeOut" -> {
                try (Statement statement = connection.createStatement()) {
                    statement.setQueryTimeout(1);
                    statement.executeQuery("select sleep(30), 1 union select 2, 3");
                }
            }
            case "ping" -> {
                try (Connection next = ((DataSourceProxyXA) source).getTargetDataSource().getConnection()) {
                    next.createStatement().execute("select 1");
                }
            }
            case "reclaim" -> ((ConnectionProxyXA) connection).getWrappedConnection().close();
            default -> {
                try (Statement statement = connection.createStatement()) {
                    statement.setFetchSize(100);
                    statement.execute(step);
                }
            }
        }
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

    /** Runs a query before and after an update by another session. */
    static Object readOnly(ApplicationContext beans, String... arguments) {
        TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(source));
        template.setReadOnly(true);
        template.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        JdbcTemplate jdbc = new JdbcTemplate(source);
        String xid = RootContext.unbind();
        CompletableFuture<Void> hasRead = new CompletableFuture<>();
        CompletableFuture<Void> update = hasRead.thenRunAsync(() -> {
            try (DruidDataSource other = (DruidDataSource) Databases.pool(arguments[0])) {
                new JdbcTemplate(other).update(arguments[2]);
            }
        });
        RootContext.bind(xid);
        return template.execute(status -> {
            Integer before = jdbc.queryForObject(arguments[1], Integer.class);
            hasRead.complete(null);
            update.join();
            return List.of(before, jdbc.queryForObject(arguments[1], Integer.class));
        });
    }

    static Object limits(ApplicationContext beans, String... none) throws SQLException {
        try (Connection own = source.getConnection();
                PreparedStatement query = own.prepareStatement("select concat(?, '') union all select 'second'")) {
            query.setAsciiStream(1, new ByteArrayInputStream("abcdef".getBytes(StandardCharsets.US_ASCII)), 3);
            query.setMaxRows(1);
            List<Object> results = new ArrayList<>(List.of(query.getConnection() == own));
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    results.add(rows.getString(1));
                }
            }
            return results;
        }
    }

    /** Runs the statement in a local transaction that has a listener. */
    static Object withListener(ApplicationContext beans, String... sql) {
        return new TransactionTemplate(new DataSourceTransactionManager(source)).execute(status -> {
            TransactionalApplicationListener.<String>forPayload(System.err::println)
                    .onApplicationEvent(new PayloadApplicationEvent<>(beans, "committed"));
            return new JdbcTemplate(source).update(sql[0]);
        });
    }

    /** The same with a listener that JPA's final flush would register. */
    static Object withLateListener(ApplicationContext beans, String... sql) {
        return new TransactionTemplate(new DataSourceTransactionManager(source) {
            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                TransactionalApplicationListener.<String>forPayload(System.err::println)
                        .onApplicationEvent(new PayloadApplicationEvent<>(beans, "committed"));
                super.doCommit(status);
            }
        }).execute(status -> new JdbcTemplate(source).update(sql[0]));
    }

    /** Takes an xid and a branch id, and commits that branch as for a call whose response is lost. */
    static Object commitBranch(ApplicationContext beans, String... ids) throws Exception {
        return DefaultResourceManager.get().branchCommit(BranchType.XA, ids[0], Long.parseLong(ids[1]),
                ((DataSourceProxyXA) source).getResourceId(), null).name();
    }

    /** The same for a rollback. */
    static Object rollBackBranch(ApplicationContext beans, String... ids) throws Exception {
        return DefaultResourceManager.get().branchRollback(BranchType.XA, ids[0], Long.parseLong(ids[1]),
                ((DataSourceProxyXA) source).getResourceId(), null).name();
    }
}

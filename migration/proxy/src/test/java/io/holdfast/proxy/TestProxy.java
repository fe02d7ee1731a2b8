package io.holdfast.proxy;

import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.discovery.NameUse;
import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.migration.settings.MoveFile;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.web.ListenOptions;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Statements;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A proxy with a real journal, in front of scripted engines. Initially the rules send everything to the new engine. */
final class TestProxy implements AutoCloseable {

    private static final AtomicInteger SERVICES = new AtomicInteger();
    private static final String JOURNAL = startDatabase();

    final String service = "route-" + SERVICES.incrementAndGet();
    final ScriptedEngine old = new ScriptedEngine();
    final ScriptedEngine fresh = new ScriptedEngine();
    final ScriptedEngine third = new ScriptedEngine();
    final Database database;
    final Statements sql;
    ListenOptions listen = new ListenOptions();
    volatile NameUse nameUse = NameUse.EXCLUSIVE;

    private final HikariDataSource pool = new HikariDataSource();
    private @Nullable RouteServer server;
    private int revision;

    TestProxy() {
        pool.setJdbcUrl(JOURNAL);
        pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        pool.setMinimumIdle(1);
        database = new Database(pool);
        sql = new Statements(database, Duration.ofSeconds(30));
        rules("{'rules': [{'upstream': 'holdfast', 'weight': 100}]}");
    }

    /** The database serves all tests, and stops with the JVM. */
    private static String startDatabase() {
        try {
            String url = EmbeddedPostgres.start().getJdbcUrl("postgres", "postgres");
            try (HikariDataSource pool = new HikariDataSource()) {
                pool.setJdbcUrl(url);
                try (Database database = new Database(pool)) {
                    database.createTableSql()
                            .forEach(new Statements(database, Statements.BACKGROUND_TIMEOUT)::update);
                }
            }
            return url;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void rules(String document) {
        sql.update("insert into holdfast_rules (service, revision, document) values (?, ?, ?)", service, ++revision,
                document.replace('\'', '"'));
    }

    void start() throws Exception {
        start("new: {engine: '" + fresh.url + "'}", Set.of());
    }

    /** Starts or restarts the proxy. */
    void start(String yaml, Set<String> retired) throws Exception {
        if (server != null) {
            server.close();
        }
        Settings settings = MoveFile.parse("test", "service: %s\njournal: '%s'\nold: {engine: '%s'}\n%s"
                .formatted(service, pool.getJdbcUrl(), old.url, yaml));
        server = new RouteServer(settings,
                settings.all().stream().map(one -> new EngineAccess(one, name -> "secret")).toList(), retired,
                () -> nameUse, pool,
                listen, 0);
    }

    RouteServer server() {
        return Objects.requireNonNull(server);
    }

    AggregatedHttpResponse send(AggregatedHttpRequest request) {
        return WebClient
                .of(server().url().replace("http", request.path().startsWith(GrpcFrames.SERVICE) ? "h2c" : "h1c"))
                .blocking().execute(request);
    }

    /** Posts JSON that is written with single quotes. */
    AggregatedHttpResponse post(String path, String body) {
        return send(AggregatedHttpRequest.of(
                RequestHeaders.of(HttpMethod.POST, path, "x-trace", "t", "authorization", "Bearer secret"),
                HttpData.ofUtf8(body.replace('\'', '"'))));
    }

    /** Restarts the proxy, which flushes its outcomes, and returns an expression for each journal entry. */
    Set<String> journal(String expression) throws Exception {
        start();
        return sql.column("select " + expression + " from holdfast_journal where service = ?", service);
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
        List.of(old, fresh, third).forEach(ScriptedEngine::close);
        database.close();
        pool.close();
    }

    String publish(String gid) {
        return post(Call.REST + "submit",
                "{'trans_type': 'msg', 'steps': [{'action': 'topic://news'}], 'gid': '" + service + gid + "'}")
                .contentUtf8();
    }
}

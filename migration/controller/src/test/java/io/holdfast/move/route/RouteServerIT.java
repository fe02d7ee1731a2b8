package io.holdfast.move.route;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Mode;
import io.holdfast.move.EngineMock;
import io.holdfast.move.TestJournal.Kind;
import io.holdfast.move.web.ListenOptions;
import io.holdfast.router.Router;
import io.holdfast.router.Told;
import io.holdfast.router.engine.Engine;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.sql.Connection;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Everything goes to the new side here, except what cannot. */
class RouteServerIT {

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static int tests;

    private final String service = "route-" + tests++;
    private EngineMock old;
    private EngineMock fresh;
    private HikariDataSource pool;
    private RouteServer server;

    @BeforeEach
    void open() throws Exception {
        old = new EngineMock();
        fresh = new EngineMock();
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(Kind.POSTGRESQL.url());
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        pool = new HikariDataSource(config);
        try (Connection connection = pool.getConnection(); Statement statement = connection.createStatement()) {
            statement.execute("insert into holdfast_rules (service, revision, document) values ('" + service
                    + "', 1, '{\"rules\": [{\"upstream\": \"holdfast\", \"weight\": 100}]}')");
        }
        Map<String, String> engines = new LinkedHashMap<>();
        engines.put("dtm", old.url());
        engines.put("holdfast", fresh.url());
        Router<Void> router = Router.<Void>of(service).journal(pool)
                .upstream("dtm", Mode.SAGA, Engine.dtm(old.url()), (nothing, attempt) -> Told.later())
                .upstream("holdfast", Mode.SAGA, Engine.dtm(fresh.url()), (nothing, attempt) -> Told.later()).open();
        server = new RouteServer(service, router, engines, "secret", new ListenOptions(), 0);
    }

    @AfterEach
    void close() {
        server.close();
        pool.close();
        old.close();
        fresh.close();
    }

    private HttpResponse<String> post(String path, String body) throws Exception {
        return HTTP.send(HttpRequest.newBuilder(URI.create(server.url() + path)).POST(BodyPublishers.ofString(body))
                .build(), BodyHandlers.ofString());
    }

    private int begin(String verb, String gid, String type) throws Exception {
        return post("/api/dtmsvr/" + verb, "{\"gid\": \"" + gid + "\", \"trans_type\": \"" + type + "\"}").statusCode();
    }

    @Test
    void theTokenIsForTheNewEngineAndMessagesStayWithTheOldOne() throws Exception {
        assertThat(begin("prepare", service + "-tcc", "tcc")).isEqualTo(200);
        assertThat(begin("prepare", service + "-msg", "msg")).isEqualTo(200);

        assertThat(fresh.requests).containsExactly("POST prepare Bearer secret");
        assertThat(old.requests).containsExactly("POST prepare null");
    }

    @Test
    void keysAndGidsAreReadAsDtmReadsThem() throws Exception {
        post("/api/dtmsvr/prepare", """
                {"gid": "other", "steps": [{}], "Gid": "%s;\\r\\n-odd", "GID": null, "Trans_Type": "tcc"}"""
                .formatted(service));
        begin("submit", service + "-odd", "tcc");

        assertThat(fresh.requests).contains("POST prepare Bearer secret", "POST submit Bearer secret");
        assertThat(old.requests).isEmpty();
    }

    /** The first one may have arrived, and then both engines would run it. */
    @Test
    void aRepeatedSagaDoesNotChangeOver() throws Exception {
        fresh.status = 500;
        assertThat(begin("submit", service + "-saga", "saga")).isEqualTo(500);
        fresh.close();
        assertThat(begin("submit", service + "-saga", "saga")).isEqualTo(500);
        assertThat(old.requests).isEmpty();

        assertThat(begin("submit", service + "-other", "saga")).as("a first begin does").isEqualTo(200);
        assertThat(old.requests).hasSize(1);
    }

    @Test
    void newIdsNeedOneEngineOnly() throws Exception {
        old.close();
        fresh.answers.put("newGid", Map.of("gid", "g"));
        HttpResponse<String> answer = HTTP.send(HttpRequest.newBuilder(URI.create(server.url() + "/api/dtmsvr/newGid"))
                .build(), BodyHandlers.ofString());
        assertThat(answer.body()).isEqualTo("{\"gid\":\"g\"}");
        assertThat(HTTP.send(HttpRequest.newBuilder(URI.create(server.url() + "/api/dtmsvr/all")).build(), BodyHandlers
                .ofString()).statusCode()).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '#', value = {
            "/v1/requests/GID/told | {`told`: `yes`, `tookMillis`: -5} | 400 | 0 or greater",
            "/v1/requests/GID/told | {`told`: `maybe`} | 400 | yes, no, later, unknown",
            "/v1/requests/GID/told | {`told`: `no`, `reason`: `LONG`} | 400 | allowed: 64",
            "/v1/requests/GID/told | {`told`: `yes`, `facts`: `LONG`} | 400 | allowed: 200",
            "/v1/requests/GID/told | {`told`: `yes` | 400 | invalid JSON",
            "/v1/requestsfoo/GID/told | {`told`: `yes`} | 404 | allowed: POST /v1/requests",
            "/v1/requests/told | {`told`: `yes`} | 404 | no request",
            "/v1/requests/a+b%2Fc/told | {`told`: `yes`} | 404 | no request a+b/c",
            "/v1/requests | {} | 400 | the request ID", "/v1/requests | [1] | 400 | expected a JSON object",
            "/v1/requests/GID/told | {`told`: `yes`, `tookMillis`: 5} | 200 | yes"})
    void oddRequestsGetAnAnswer(String path, String body, int status, String text) throws Exception {
        String gid = service + "-x";
        begin("prepare", gid, "tcc");
        HttpResponse<String> answer = post(path.replace("GID", gid),
                body.replace('`', '"').replace("LONG", "x".repeat(300)));
        assertThat(answer.statusCode() + " " + answer.body()).startsWith(status + " ").contains(text);
    }
}

package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Compensate;
import io.holdfast.api.Confirm;
import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.api.Try;
import io.holdfast.spring.internal.web.HttpAccess;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.web.embedded.tomcat.TomcatServletWebServerFactory;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.context.ServletWebServerApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.web.MockHttpServletRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Callers in other languages use participants of Java as docs/guides/participants.md says. */
class HttpParticipantsTest {

    @Branch("pieces")
    interface Pieces {
        @Try
        void hold(int pieces);

        @Confirm
        void sell(int pieces);

        @Cancel
        void giveBack(int pieces);
    }

    @Branch("parcel")
    interface Parcel {
        @Action
        void send(int pieces);

        @Compensate
        void fetch(int pieces);
    }

    @Branch("seat")
    interface Seat {
        @Try
        String hold(String wish);

        @Confirm
        void sell(String seat);

        @Cancel
        void giveBack(String wish);
    }

    private static final class Shelf implements Pieces {
        private final JdbcTemplate db;

        Shelf(DataSource db) {
            this.db = new JdbcTemplate(db);
        }

        @Override
        public void hold(int pieces) {
            if (db.update("update shelf set free = free - ?, held = held + ? where free >= ?", pieces, pieces,
                    pieces) == 0) {
                throw new RejectedException("sold-out", "no FAILURE of ours");
            }
        }

        @Override
        public void sell(int pieces) {
            db.update("update shelf set held = held - ?, sold = sold + ?", pieces, pieces);
        }

        @Override
        public void giveBack(int pieces) {
            db.update("update shelf set held = held - ?, free = free + ?", pieces, pieces);
        }
    }

    private static final class Post implements Parcel {
        private final JdbcTemplate db;

        Post(DataSource db) {
            this.db = new JdbcTemplate(db);
        }

        @Override
        public void send(int pieces) {
            if (db.update("update shelf set free = free - ?, sold = sold + ? where free >= ?", pieces, pieces,
                    pieces) == 0) {
                throw new RejectedException("sold out");
            }
        }

        @Override
        public void fetch(int pieces) {
            db.update("update shelf set sold = sold - ?, free = free + ?", pieces, pieces);
        }
    }

    private static final class Theatre implements Seat {
        @Override
        public String hold(String wish) {
            if (wish.equals("later")) {
                throw new OngoingException(Duration.ofMillis(1_500));
            }
            return "seat for " + wish;
        }

        @Override
        public void sell(String seat) {
            if (!seat.startsWith("seat for ")) {
                throw new IllegalStateException(seat);
            }
        }

        @Override
        public void giveBack(String wish) {
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({HoldfastAutoConfiguration.class, HttpAutoConfiguration.class})
    static class Application {
        @Bean
        TomcatServletWebServerFactory tomcat() {
            TomcatServletWebServerFactory tomcat = new TomcatServletWebServerFactory(0);
            tomcat.setAddress(InetAddress.getLoopbackAddress());
            // Without a servlet Tomcat asks no filter.
            tomcat.setRegisterDefaultServlet(true);
            return tomcat;
        }

        /** Stands where Spring Security does, and lets nothing pass. */
        @Bean
        FilterRegistrationBean<Filter> security() {
            FilterRegistrationBean<Filter> filter = new FilterRegistrationBean<>(
                    (request, response, chain) -> ((HttpServletResponse) response).setStatus(418));
            filter.setOrder(-100);
            return filter;
        }

        @Bean
        DataSource db() {
            DataSource db = Databases.fresh();
            new JdbcTemplate(db).execute("create table shelf (free int, held int, sold int)");
            return db;
        }

        @Bean
        Pieces pieces(DataSource db) {
            return new Shelf(db);
        }

        @Bean
        Parcel parcel(DataSource db) {
            return new Post(db);
        }

        @Bean
        Seat seat() {
            return new Theatre();
        }
    }

    private static ServletWebServerApplicationContext open;
    private static ServletWebServerApplicationContext locked;
    private final HttpClient http = HttpClient.newHttpClient();

    private static ServletWebServerApplicationContext start(Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("holdfast.server", "embedded");
        settings.put("holdfast.http.path", "/holdfast");
        SpringApplication spring = new SpringApplication(Application.class);
        spring.setWebApplicationType(WebApplicationType.SERVLET);
        spring.setRegisterShutdownHook(false);
        // The build has properties that begin with holdfast too.
        spring.addInitializers(context -> context.getEnvironment().getPropertySources().replace(
                StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME, new MapPropertySource("test", settings)));
        return (ServletWebServerApplicationContext) spring.run();
    }

    @BeforeAll
    static void start() {
        open = start(Map.of());
        locked = start(Map.of("holdfast.http.token", "secret"));
    }

    @AfterAll
    static void stop() {
        open.close();
        locked.close();
    }

    private HttpResponse<String> send(ServletWebServerApplicationContext application, String method, String address,
            String body, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest
                .newBuilder(URI.create("http://127.0.0.1:" + application.getWebServer().getPort() + address))
                .method(method, BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private static String address(String branch, String gid, String branchId, String op) {
        return "/holdfast/" + branch + "?gid=" + gid + "&branch_id=" + branchId + "&op=" + op + "&trans_type="
                + (Set.of("action", "compensate").contains(op) ? "saga" : "tcc");
    }

    /** The sequences of one mode: a contract is for a TCC or for a Saga. */
    static List<JsonNode> sequences() {
        JsonNode all = JsonMapper.shared()
                .readTree(Path.of(System.getProperty("holdfast.root", "../.."), "docs", "fence-vectors.json"));
        return all.get("sequences").valueStream()
                .filter(sequence -> sequence.get("calls").valueStream().map(call -> isSaga(call)).distinct()
                        .count() == 1)
                .toList();
    }

    private static boolean isSaga(JsonNode call) {
        return Set.of("action", "compensate").contains(call.get("op").asString());
    }

    @ParameterizedTest
    @MethodSource("sequences")
    void answersAreThoseOfEveryParticipant(JsonNode sequence) throws Exception {
        JdbcTemplate db = new JdbcTemplate(open.getBean(DataSource.class));
        db.update("delete from shelf");
        db.update("insert into shelf values (5, 0, 0)");
        String gid = "g" + Integer.toHexString(sequence.get("name").asString().hashCode());
        for (JsonNode call : sequence.get("calls")) {
            String op = call.get("op").asString();
            String branch = (isSaga(call) ? "parcel" : "pieces") + "/" + op;
            HttpResponse<String> answer = send(open, "POST", address(branch, gid, call.get("branch").asString(), op),
                    call.get("pieces").toString());

            assertThat(answer.statusCode()).as("%s: %s", call, answer.body()).isEqualTo(call.get("status").asInt());
            assertThat(answer.headers().firstValue("holdfast-already-done").isPresent()).as(call.toString())
                    .isEqualTo(Set.of("ALREADY_DONE", "EMPTY").contains(call.get("result").asString()));
            assertThat(db.queryForList("select free, held, sold from shelf").get(0).values().toString())
                    .as(call.toString())
                    .isEqualTo(call.get("stock").valueStream().map(JsonNode::asInt).toList().toString());
        }
    }

    @Test
    void aTryReturnsItsHoldAndItsConfirmTakesIt() throws Exception {
        HttpResponse<String> held = send(open, "POST", address("seat", "h1", "01", "try"), "\"Ann, an ONGOING one\"");
        assertThat(held.statusCode()).isEqualTo(200);
        assertThat(held.body()).doesNotContain("ONGOING");
        assertThat(JsonMapper.shared().readTree(held.body()).asString()).isEqualTo("seat for Ann, an ONGOING one");
        assertThat(send(open, "POST", address("seat", "h1", "01", "confirm"), held.body()).statusCode()).isEqualTo(200);
    }

    @Test
    void aNoAndANotYetAreTold() throws Exception {
        new JdbcTemplate(open.getBean(DataSource.class)).update("update shelf set free = 0");
        HttpResponse<String> no = send(open, "POST", address("pieces", "n1", "01", "try"), "9");
        assertThat(no.statusCode()).isEqualTo(409);
        assertThat(JsonMapper.shared().readTree(no.body())).isEqualTo(JsonMapper.shared()
                .readTree("{'dtm_result':'FAILURE','code':'sold-out','message':'no FAILURE of ours'}".replace('\'',
                        '"')));
        HttpResponse<String> notYet = send(open, "POST", address("seat", "n2", "01", "try"), "\"later\"");
        assertThat(notYet.statusCode()).isEqualTo(425);
        assertThat(notYet.headers().firstValue("Retry-After")).hasValue("2");
    }

    @ParameterizedTest
    @CsvSource({"POST, /holdfast/pieces?gid=g, 400", "POST, /holdfast/nothing?gid=g, 404", "POST, /holdfast, 404",
            "POST, /holdfast/pieces/try?gid=g&branch_id=1&op=cancel&trans_type=tcc, 400",
            "POST, /holdfast/pieces?gid=g&branch_id=1&op=action&trans_type=saga, 400",
            "GET, /holdfast/pieces?gid=g&branch_id=1&op=cancel&trans_type=tcc, 405", "GET, /elsewhere, 418"})
    void badRequestsAreToldSo(String method, String address, int status) throws Exception {
        assertThat(send(open, method, address, "1").statusCode()).isEqualTo(status);
    }

    @Test
    void withoutATokenOnlyProgramsOnThisMachineAreAnswered() throws Exception {
        String cancel = address("pieces", "a1", "01", "cancel");
        assertThat(send(open, "POST", cancel, "1").statusCode()).isEqualTo(200);
        for (String header : List.of("Origin", "Sec-Fetch-Site", "X-Forwarded-For", "Forwarded", "Via")) {
            assertThat(send(open, "POST", cancel, "1", header, "null").statusCode()).as(header).isEqualTo(403);
        }
        HttpAccess access = new HttpAccess("");
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/holdfast/pieces");
        assertThat(access.refusal(request)).isNull();
        request.setRemoteAddr("::1");
        assertThat(access.refusal(request)).isNull();
        request.setRemoteAddr("10.0.0.7");
        assertThat(access.refusal(request)).contains("holdfast.http.token");
        request.setRemoteAddr("127.0.0.1");
        request.setServerName("pages.example");
        assertThat(access.refusal(request)).contains("holdfast.http.token");
    }

    @Test
    void withATokenItAloneCounts() throws Exception {
        String cancel = address("pieces", "a2", "01", "cancel");
        assertThat(send(locked, "POST", cancel, "1").statusCode()).isEqualTo(401);
        assertThat(send(locked, "POST", cancel, "1", "Authorization", "Bearer wrong").statusCode()).isEqualTo(401);
        assertThat(send(locked, "POST", cancel, "1", "Authorization", "Bearer secret", "Via", "proxy").statusCode())
                .isEqualTo(200);
    }
}

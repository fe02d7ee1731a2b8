package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.client.TransactionContext;
import io.holdfast.spring.internal.propagation.JoinedExecutorService;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.web.embedded.tomcat.TomcatServletWebServerFactory;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.boot.web.servlet.context.ServletWebServerApplicationContext;
import org.springframework.boot.web.servlet.error.DefaultErrorAttributes;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.config.annotation.EnableWebMvc;
import org.springframework.web.servlet.handler.MappedInterceptor;
import org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter;

/** Handlers of Spring MVC whose work runs on threads that do not carry the transaction of their request. */
class JoinedHandlersTest {

    private static final Tickets TICKETS = new Tickets();

    static class Seller {
        private final Ticket ticket;

        Seller(Ticket ticket) {
            this.ticket = ticket;
        }

        @GlobalTransaction
        String sell(String seat) {
            ticket.hold(seat);
            return seat;
        }
    }

    record Agent(Seller seller) {
        CompletableFuture<String> sell(String seat) {
            return start(seat);
        }

        private CompletableFuture<String> start(String seat) {
            return CompletableFuture.supplyAsync(() -> seller.sell(seat));
        }
    }

    @RestController
    record Counter(Seller seller, Agent agent, DataSource database, JdbcTemplate db) {
        @GetMapping("/future")
        CompletableFuture<String> future() {
            return CompletableFuture.supplyAsync(() -> seller.sell("future"));
        }

        @GetMapping("/service")
        CompletableFuture<String> service() {
            return agent.sell("service");
        }

        @GetMapping("/awaited")
        String awaited() {
            return agent.sell("awaited").join();
        }

        @GetMapping("/pool")
        String pool() throws Exception {
            ExecutorService own = Executors.newSingleThreadExecutor();
            try {
                return own.submit(() -> seller.sell("pool")).get();
            } finally {
                own.shutdown();
            }
        }

        @GetMapping({"/counted", "/audited"})
        void filtered() {
            // Only the filters of these paths have an effect.
        }

        @GetMapping("/template")
        void template() {
            db.update("update visits set n = n + 1");
        }

        @GetMapping("/emitter")
        ResponseEntity<ResponseBodyEmitter> emitter() {
            ResponseBodyEmitter emitter = new ResponseBodyEmitter();
            var unused = CompletableFuture.runAsync(() -> db.update("update visits set n = n + 1"))
                    .whenComplete((none, failure) -> {
                        if (failure == null) {
                            emitter.complete();
                        } else {
                            emitter.completeWithError(failure);
                        }
                    });
            return ResponseEntity.ok(emitter);
        }

        @GetMapping("/servlet")
        void servlet(HttpServletRequest request, HttpServletResponse response) {
            AsyncContext async = request.startAsync();
            var unused = CompletableFuture.runAsync(() -> db.update("update visits set n = n + 1"))
                    .whenComplete((none, failure) -> {
                        response.setStatus(failure == null ? 200 : 500);
                        async.complete();
                    });
        }

        @GetMapping("/untyped")
        @SuppressWarnings("FutureReturnValueIgnored") // Spring MVC waits for it
        Object untyped() {
            return CompletableFuture.supplyAsync(() -> db.update("update visits set n = n + 1"),
                    CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS));
        }

        @GetMapping("/fallback")
        CompletableFuture<Integer> fallback() {
            return CompletableFuture.supplyAsync(() -> db.update("update visits set n = n + 1"))
                    .exceptionally(failure -> 0);
        }

        @GetMapping("/beside")
        CompletableFuture<String> beside() {
            CompletableFuture<String> response = new CompletableFuture<>();
            ForkJoinPool.commonPool().execute(() -> {
                try {
                    db.update("update visits set n = n + 1");
                } finally {
                    response.complete("");
                }
            });
            return response;
        }

        @GetMapping("/completed")
        CompletableFuture<String> completed() throws SQLException {
            connection();
            return CompletableFuture.completedFuture("");
        }

        @GetMapping("/connection")
        void connection() throws SQLException {
            try (Connection connection = database.getConnection(); Statement sql = connection.createStatement()) {
                sql.execute("update visits set n = n + 1");
            }
        }

        @GetMapping("/propagating")
        CompletableFuture<String> propagating() {
            return CompletableFuture.supplyAsync(() -> seller.sell("joined"),
                    TransactionContext.propagating(task -> new Thread(task).start()));
        }
    }

    @RestController
    static class LegacyCounter {
        private final Map<String, JdbcTemplate> shards;

        LegacyCounter(DataSource database) {
            shards = Map.of("a", new JdbcTemplate(database));
        }

        @GetMapping("/shards")
        void shards() {
            shards.values().forEach(shard -> shard.update("update visits set n = n + 1"));
        }
    }

    record Counting(JdbcTemplate db) implements Filter {
        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            chain.doFilter(request, response);
            db.update("update visits set n = n + 1");
        }
    }

    record Auditing(JdbcTemplate db) implements Filter {
        @Override
        public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
                throws IOException, ServletException {
            TransactionContext.independently(() -> db.update("update visits set n = n + 1"));
            chain.doFilter(request, response);
        }
    }

    static class Forwarder {
        @GlobalTransaction
        void inTransaction(Runnable beforeWait) {
            forward(beforeWait);
        }

        void forward(Runnable beforeWait) {
            CompletableFuture<Void> sent = CompletableFuture.runAsync(() -> request("template"));
            while (!sent.isDone()) {
                beforeWait.run();
            }
            sent.join();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableWebMvc
    @EnableAspectJAutoProxy(proxyTargetClass = true)
    @ImportAutoConfiguration({HoldfastAutoConfiguration.class, JoiningAutoConfiguration.class})
    @Import({Seller.class, Agent.class, Counter.class, Forwarder.class, LegacyCounter.class, IndirectWriters.class,
            IndirectWriters.Advice.class})
    static class Application {
        @Bean
        TomcatServletWebServerFactory tomcat() {
            TomcatServletWebServerFactory tomcat = new TomcatServletWebServerFactory(0);
            tomcat.setAddress(InetAddress.getLoopbackAddress());
            return tomcat;
        }

        @Bean
        DispatcherServlet dispatcherServlet() {
            return new DispatcherServlet();
        }

        @Bean
        DataSource db() {
            return Databases.fresh();
        }

        @Bean
        JdbcTemplate jdbc(DataSource db) {
            JdbcTemplate jdbc = new JdbcTemplate(db);
            jdbc.execute("create table visits as select 0 as n");
            return jdbc;
        }

        @Bean
        FilterRegistrationBean<Filter> counting(JdbcTemplate jdbc) {
            return early(new Counting(jdbc), "/counted/*");
        }

        @Bean
        FilterRegistrationBean<Filter> auditing(JdbcTemplate jdbc) {
            return early(new Auditing(jdbc), "/audited");
        }

        @Bean
        FilterRegistrationBean<Filter> late(DataSource db) {
            FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>(new IndirectWriters.Around(db));
            registration.addUrlPatterns("/filtered");
            return registration;
        }

        @Bean
        MappedInterceptor interceptor(DataSource db) {
            return new MappedInterceptor(new String[]{"/intercepted"}, new IndirectWriters.Around(db));
        }

        @Bean
        DefaultErrorAttributes errors() {
            return new DefaultErrorAttributes();
        }

        private static FilterRegistrationBean<Filter> early(Filter filter, String pattern) {
            FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>(filter);
            registration.setOrder(-100);
            registration.addUrlPatterns(pattern);
            return registration;
        }

        @Bean
        Ticket ticket() {
            return TICKETS;
        }

        @Bean
        RestClient http() {
            return RestClient.create();
        }
    }

    private static ServletWebServerApplicationContext open;

    @BeforeAll
    static void start() {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.SERVLET);
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().replace(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME,
                new MapPropertySource("test", Map.of("holdfast.server", "embedded", "holdfast.wait", "30s")));
        application.setEnvironment(environment);
        open = (ServletWebServerApplicationContext) application.run();
    }

    @AfterAll
    static void stop() {
        open.close();
    }

    private static void request(String path) {
        open.getBean(RestClient.class).get().uri("http://localhost:" + open.getWebServer().getPort() + "/" + path)
                .retrieve().toBodilessEntity();
    }

    @ParameterizedTest
    @ValueSource(strings = {"future", "service", "awaited", "pool"})
    void aTaskOfAJoinedRequestCannotCommitOnItsOwn(String path) {
        Holdfast holdfast = open.getBean(Holdfast.class);
        assertThatThrownBy(holdfast.tcc().run(() -> request(path))::get).isInstanceOf(HttpServerErrorException.class);

        holdfast.tcc().run(() -> request("propagating")).get();
        assertThat(TICKETS.next(2)).containsExactly("hold joined", "sell joined");

        request(path);
        assertThat(TICKETS.next(2)).containsExactly("hold " + path, "sell " + path);
    }

    private static int visits() {
        return open.getBean(JdbcTemplate.class).query("select n from visits", (row, number) -> row.getInt(1)).get(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"connection", "shards", "emitter", "servlet", "completed", "untyped", "fallback", "beside",
            "handled", "handledByJdbc", "intercepted", "filtered", "advised", "published", "besideAudit"})
    void aJoinedRequestCannotWriteBesideTheTemplateBeans(String path) {
        int before = visits();
        assertThatThrownBy(open.getBean(Holdfast.class).tcc().run(() -> request(path))::get)
                .isInstanceOf(HttpServerErrorException.class);
        assertThat(visits()).isEqualTo(before);

        request(path);
        assertThat(visits()).isEqualTo(before + 1);
    }

    @Test
    void aFilterBeforeTheJoiningOneWritesOnlyIndependently() {
        Holdfast holdfast = open.getBean(Holdfast.class);
        int before = visits();
        assertThatThrownBy(holdfast.tcc().run(() -> request("counted"))::get)
                .isInstanceOf(HttpServerErrorException.class);
        assertThat(visits()).isEqualTo(before);

        holdfast.tcc().run(() -> request("audited")).get();
        assertThat(visits()).isEqualTo(before + 1);
    }

    @Test
    void theRequestOfAnAwaitedTaskCannotWriteAfterAPlainCallOrBeforeTheWait() {
        Forwarder forwarder = open.getBean(Forwarder.class);
        // The plain call runs while another body does, which marks its task as unrelated to transactions.
        open.getBean(Holdfast.class).tcc()
                .run(() -> TransactionContext.independently(() -> CompletableFuture
                        .runAsync(TransactionContext.propagating(() -> forwarder.forward(Thread::yield)),
                                task -> new Thread(task).start())
                        .join()))
                .get();
        int before = visits();

        assertThatThrownBy(() -> forwarder.inTransaction(Thread::yield))
                .hasCauseInstanceOf(HttpServerErrorException.class);
        assertThat(visits()).isEqualTo(before);
    }

    @Test
    void aMethodWithACarryingExecutorRunsInsideAndOutsideATransactionAtOnce() {
        ExecutorService pool = new JoinedExecutorService(Executors.newCachedThreadPool());
        try {
            open.getBean(Holdfast.class).tcc().run(() -> sellOn(pool, "inside", () -> {
                CompletableFuture<String> outside = new CompletableFuture<>();
                new Thread(() -> outside.completeAsync(() -> sellOn(pool, "outside", () -> {
                }), Runnable::run)).start();
                outside.join();
            })).get();
            assertThat(TICKETS.next(4)).contains("sell inside", "sell outside");
        } finally {
            pool.shutdown();
        }
    }

    private static String sellOn(ExecutorService pool, String seat, Runnable first) {
        return CompletableFuture.supplyAsync(() -> {
            first.run();
            return open.getBean(Seller.class).sell(seat);
        }, pool).join();
    }

    @Test
    void aBranchCallThatATaskHasLostCancelsTheBodyThatWaitsForIt() {
        Outcome<Void> outcome = open.getBean(Holdfast.class).tcc().run(() -> holdQuietly(open.getBean(Ticket.class)));
        assertThat(TICKETS.next(2)).containsExactly("hold first", "free first");
        assertThatThrownBy(outcome::get).hasMessageContaining("does not carry the transaction");
    }

    private static void holdQuietly(Ticket ticket) {
        ticket.hold("first");
        CompletableFuture.runAsync(() -> ticket.hold("second")).handle((result, swallowed) -> "done").join();
    }

    @Test
    void tasksThatEachBeginATransactionAreIndependent() {
        Seller seller = open.getBean(Seller.class);
        IntStream.range(0, 40).parallel().forEach(seat -> seller.sell("s" + seat));
        assertThat(TICKETS.next(80)).filteredOn(call -> call.startsWith("sell")).hasSize(40);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBodyThatReturnsAnUnfinishedOrFailedFutureIsCancelled(boolean hasFailed) {
        Outcome<?> outcome = open.getBean(Holdfast.class).tcc().call(() -> {
            open.getBean(Ticket.class).hold("a");
            return hasFailed ? CompletableFuture.failedFuture(new ArithmeticException()) : new CompletableFuture<>();
        });
        assertThat(TICKETS.next(2)).containsExactly("hold a", "free a");
        assertThat(outcome).isInstanceOf(Outcome.Cancelled.class);
    }
}

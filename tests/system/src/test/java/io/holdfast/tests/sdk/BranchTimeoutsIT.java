package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.CancelledException;
import io.holdfast.api.Compensate;
import io.holdfast.api.Confirm;
import io.holdfast.api.Operation;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.transaction.TryCall;
import io.holdfast.components.FreePort;
import io.holdfast.fence.Delivery;
import io.holdfast.fence.Fence;
import io.holdfast.tests.process.ServerProcess;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Timeout settings reach every kind of call. */
@Tag("extended")
class BranchTimeoutsIT {

    private static final String STOCK_TIMEOUT = "holdfast.branches.slow-stock.timeout";

    private static ServerProcess server;

    private final Map<Operation, Duration> timeouts = new ConcurrentHashMap<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private final List<Holdfast> clients = new ArrayList<>();

    @Branch("slow-stock")
    interface Stock {
        @Try
        void reserve(String item);

        @Confirm
        void sell(String item);

        @Cancel
        void release(String item);
    }

    @Branch(value = "flight", timeout = "15s")
    interface Flight {
        @Action
        void book(String seat);

        @Compensate
        void refund(String seat);
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        server = ServerProcess.start(directory.resolve("data"), FreePort.choose());
        server.awaitListening();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    @AfterEach
    void disconnect() {
        released.countDown();
        clients.forEach(Holdfast::close);
    }

    private Holdfast connect(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(Map.of("holdfast.server", server.url(), "holdfast.wait", "30s"));
        all.putAll(settings);
        Holdfast client = Holdfast.connect(all);
        clients.add(client);
        return client;
    }

    /** Registers a participant that records the timeouts of its calls. */
    private <B> B register(Holdfast client, Class<B> contract) {
        Fence none = Fence.none();
        Fence recording = proxy(Fence.class, (self, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof Delivery delivery) {
                timeouts.put(delivery.call().operation(), delivery.timeout());
            }
            return method.invoke(none, arguments);
        });
        return client.register(contract, proxy(contract, (self, method, arguments) -> {
            if (method.getName().equals("reserve") && arguments[0].equals("blocked")) {
                released.await();
            }
            return true;
        }), recording);
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, handler));
    }

    @ParameterizedTest
    @ValueSource(strings = {"holdfast.timeout", STOCK_TIMEOUT, "holdfast.branches.slowstock.timeout"})
    void callerSetsTheTimeoutOfRelayedTryAndConfirm(String key) {
        Stock stock = register(connect(Map.of()), Stock.class);
        connect(Map.of(key, "12s")).tcc().run(() -> stock.reserve("tea")).get();
        assertThat(timeouts).containsEntry(Operation.TRY, Duration.ofSeconds(12))
                .containsEntry(Operation.CONFIRM, Duration.ofSeconds(12));
    }

    @Test
    void participantExtendsPhaseTwo() {
        Stock stock = register(connect(Map.of(STOCK_TIMEOUT, "20s")), Stock.class);
        connect(Map.of("holdfast.timeout", "12s")).tcc().run(() -> stock.reserve("tea")).get();
        assertThat(timeouts).containsEntry(Operation.TRY, Duration.ofSeconds(12))
                .containsEntry(Operation.CONFIRM, Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @CsvSource({"true, holdfast.timeout, 15", "false, holdfast.timeout, 15",
            "true, holdfast.branches.flight.timeout, 9"})
    void annotationRanksBetweenTheSettings(boolean isEmbedded, String key, int seconds) {
        Holdfast client = connect(Map.of("holdfast.server", isEmbedded ? "embedded" : server.url(), key, "9s"));
        client.saga().then(register(client, Flight.class)::book, "12A").run().get();
        assertThat(timeouts).containsEntry(Operation.ACTION, Duration.ofSeconds(seconds));
    }

    @ParameterizedTest
    @ValueSource(strings = {STOCK_TIMEOUT, "holdfast.deadline"})
    void slowRelayedTryNamesTheSetting(String key) {
        Stock stock = register(connect(Map.of()), Stock.class);
        Holdfast caller = connect(Map.of(key, "2s"));
        assertThatThrownBy(() -> caller.tcc().run(() -> stock.reserve("blocked")).get())
                .isInstanceOf(CancelledException.class).hasMessageContaining(key);
    }

    @Test
    void slowLocalTryNamesTheSetting() {
        JdbcDataSource db = new JdbcDataSource();
        db.setURL("jdbc:h2:mem:branch-timeouts;DB_CLOSE_DELAY=-1");
        Holdfast client = connect(Map.of("holdfast.server", "embedded", STOCK_TIMEOUT, "1s"));
        Stock stock = client.register(Stock.class, proxy(Stock.class, (self, method, arguments) -> {
            long giveUpNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            while (method.getName().equals("reserve") && System.nanoTime() - giveUpNanos < 0) {
                try (Connection connection = Fence.joining(db).getConnection();
                        Statement query = connection.createStatement()) {
                    query.execute("select 1");
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
            return true;
        }), Fence.local(db));
        Logger logger = (Logger) LoggerFactory.getLogger(TryCall.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            assertThatThrownBy(() -> client.tcc().run(() -> stock.reserve("tea")).get())
                    .isInstanceOf(IllegalStateException.class).hasCauseInstanceOf(SQLTimeoutException.class);
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list).map(ILoggingEvent::getFormattedMessage).singleElement().asString()
                .contains("1000 ms", STOCK_TIMEOUT);
    }

    @ParameterizedTest
    @CsvSource({"holdfast.timeout, 0s", "holdfast.timeout, 5", STOCK_TIMEOUT + ", 2h", "holdfast.branches.timeout, 5s"})
    void invalidTimeoutIsRefused(String key, String value) {
        assertThatThrownBy(() -> connect(Map.of(key, value))).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(key);
    }
}

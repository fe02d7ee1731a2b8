package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import io.holdfast.spring.TransactionalCallerTest.Gateway;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** A local Try that would wait for a second connection of its caller's pool fails before it runs. */
class SecondConnectionsTest extends JpaApplication {

    abstract static class Holds implements Gateway {
        final DataSource database;
        final JdbcTemplate jdbc;

        Holds(DataSource database) {
            this.database = database;
            jdbc = new JdbcTemplate(database);
        }

        void onOwnConnection(String sql) {
            try (Connection own = database.getConnection(); PreparedStatement statement = own.prepareStatement(sql)) {
                statement.execute();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void capture(int amount) {
            jdbc.update("delete from holds");
        }

        @Override
        public void release(int amount) {
            jdbc.update("delete from holds");
        }
    }

    static class OwnConnection extends Holds {
        OwnConnection(DataSource database) {
            super(database);
        }

        @Override
        public void authorize(int amount) {
            onOwnConnection("select 1");
            jdbc.update("insert into holds values (1)");
        }
    }

    static class OwnConnectionInCancel extends OwnConnection {
        OwnConnectionInCancel(DataSource database) {
            super(database);
        }

        @Override
        public void release(int amount) {
            onOwnConnection("delete from holds");
            jdbc.update("delete from holds");
        }
    }

    static class OwnPool extends Holds {
        private final JdbcTemplate legacy = new JdbcTemplate(Banks.database());

        OwnPool(DataSource database) {
            super(database);
        }

        @Override
        public void authorize(int amount) {
            legacy.update("update account set held = 1");
        }

        @Override
        public void release(int amount) {
            legacy.update("update account set held = 0");
        }
    }

    static class MapperOnOwnPool extends Holds {

        private final CallerThreadLocalsTest.Accounts legacy = new CallerThreadLocalsTest.ByProvider(
                Banks.database()).accounts;

        MapperOnOwnPool(DataSource database) {
            super(database);
        }

        @Override
        public void authorize(int amount) {
            legacy.plainly();
        }

        @Override
        public void release(int amount) {
            legacy.plainly();
        }
    }

    static class InCache extends Holds {

        private final CacheManager caches = new ConcurrentMapCacheManager();

        InCache(DataSource database) {
            super(database);
        }

        @Override
        public void authorize(int amount) {
            Objects.requireNonNull(caches.getCache("seats")).putIfAbsent(amount, "held");
        }

        @Override
        public void release(int amount) {
            Objects.requireNonNull(caches.getCache("seats")).evict(amount);
        }
    }

    static class InMemory extends Holds {
        private final AtomicInteger quota = new AtomicInteger(100);

        InMemory(DataSource database) {
            super(database);
        }

        @Override
        public void authorize(int amount) {
            quota.decrementAndGet();
        }

        @Override
        public void release(int amount) {
            quota.incrementAndGet();
        }
    }

    static class InField extends Holds {
        int inUse;

        InField(DataSource database) {
            super(database);
        }

        @Override
        public void authorize(int amount) {
            inUse += amount;
        }

        @Override
        public void release(int amount) {
            inUse -= amount;
        }
    }

    static class AwaitedQuery extends Holds {
        private final Executor threads = task -> new Thread(task).start();

        AwaitedQuery(DataSource database) {
            super(database);
        }

        @Override
        public void authorize(int amount) {
            Integer id = CompletableFuture.supplyAsync(() -> jdbc.queryForObject("select 1", Integer.class), threads)
                    .join();
            jdbc.update("insert into holds values (?)", id);
        }
    }

    static class Prices {
        private final JdbcTemplate jdbc;

        Prices(DataSource database) {
            jdbc = new JdbcTemplate(database);
        }

        @Async
        public CompletableFuture<Integer> countLater() {
            return CompletableFuture.completedFuture(jdbc.queryForList("select 1").size());
        }

        @Async
        @EventListener
        public void on(Asked event) {
            event.response().complete(jdbc.queryForList("select 1").size());
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED, readOnly = true)
        public int count() {
            return jdbc.queryForList("select 1").size();
        }
    }

    static class AwaitedAsync extends Holds {
        private final Prices prices;

        AwaitedAsync(DataSource database, Prices prices) {
            super(database);
            this.prices = prices;
        }

        @Override
        public void authorize(int amount) {
            jdbc.update("insert into holds values (?)", prices.countLater().join());
        }
    }

    record Asked(CompletableFuture<Integer> response) {}

    static class AwaitedListener extends Holds {
        private final ApplicationEventPublisher events;

        AwaitedListener(DataSource database, ApplicationEventPublisher events) {
            super(database);
            this.events = events;
        }

        @Override
        public void authorize(int amount) {
            CompletableFuture<Integer> response = new CompletableFuture<>();
            events.publishEvent(new Asked(response));
            jdbc.update("insert into holds values (?)", response.join());
        }
    }

    static class ThroughGetter implements Gateway {
        private final JdbcTemplate jdbc;

        ThroughGetter(DataSource database) {
            jdbc = new JdbcTemplate(database);
        }

        @Override
        public void authorize(int amount) {
            try (Connection own = Objects.requireNonNull(jdbc.getDataSource()).getConnection()) {
                jdbc.update("insert into holds values (?)", own.getTransactionIsolation());
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void capture(int amount) {
            jdbc.update("delete from holds");
        }

        @Override
        public void release(int amount) {
            jdbc.update("delete from holds");
        }
    }

    static class Suspending extends Holds {
        private final Prices prices;

        Suspending(DataSource database, Prices prices) {
            super(database);
            this.prices = prices;
        }

        @Override
        public void authorize(int amount) {
            jdbc.update("insert into holds values (?)", prices.count());
        }
    }

    static class Incrementing extends Holds {
        private final MySQLMaxValueIncrementer ids;

        Incrementing(DataSource database) {
            super(database);
            ids = new MySQLMaxValueIncrementer(database, "ids", "id");
        }

        @Override
        public void authorize(int amount) {
            jdbc.update("insert into holds values (?)", ids.nextIntValue());
        }
    }

    @Entity(name = "Hold")
    static class Hold {
        @Id
        @GeneratedValue(strategy = GenerationType.TABLE)
        public long id;
    }

    static class Persisting extends Holds {
        private final EntityManager entities;

        Persisting(DataSource database, EntityManagerFactory factory) {
            super(database);
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @Override
        public void authorize(int amount) {
            entities.persist(new Hold());
        }
    }

    static class OwnSession extends Holds {
        private final EntityManagerFactory factory;

        OwnSession(DataSource database, EntityManagerFactory factory) {
            super(database);
            this.factory = factory;
        }

        @Override
        public void authorize(int amount) {
            try (EntityManager own = factory.createEntityManager()) {
                own.find(Hold.class, 1L);
            }
        }
    }

    static Stream<Arguments> participantsWithJpa() {
        return Stream.of(Arguments.of(Persisting.class, "gets its id from a table"),
                Arguments.of(OwnSession.class, "opens its own JPA session"));
    }

    @ParameterizedTest
    @MethodSource("participantsWithJpa")
    void aTransactionalCallerWithJpaIsRefused(Class<?> participant, String reason) {
        application(Hold.class).withBean(participant).withBean(Shop.class)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .run(context -> assertThatThrownBy(
                        () -> context.getBean(Shop.class).order(() -> context.getBean(Gateway.class).authorize(1)))
                        .hasStackTraceContaining(reason));
    }

    static class Slow extends Holds {
        private final Prices prices;

        Slow(DataSource database, Prices prices) {
            super(database);
            this.prices = prices;
        }

        /** Gives the other callers time to take the remaining connections. */
        @Override
        public void authorize(int amount) {
            jdbc.update("insert into holds values (1)");
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            prices.count();
        }
    }

    @Test
    void callersWithoutATransactionLeaveConnectionsForTheirTrys() {
        pool.setDataSource(Banks.database());
        pool.setMaximumPoolSize(4);
        new JdbcTemplate(pool).execute("create table holds (id int)");
        Banks.on(pool, Slow.class, Prices.class).withPropertyValues("holdfast.branches.gateway.timeout=20s")
                .run(context -> {
                    Holdfast holdfast = context.getBean(Holdfast.class);
                    Gateway gateway = context.getBean(Gateway.class);
                    List<CompletableFuture<Outcome<Void>>> outcomes = IntStream.range(0, 12)
                            .mapToObj(i -> CompletableFuture.supplyAsync(
                                    () -> holdfast.tcc().and(gateway::authorize, 1).run(),
                                    task -> new Thread(task).start()))
                            .toList();

                    assertThat(outcomes).map(CompletableFuture::join).hasOnlyElementsOfType(Outcome.Confirmed.class);
                });
    }

    static Stream<Arguments> participants() {
        return Stream.of(Arguments.of(OwnConnection.class, "calls DataSource.getConnection"),
                Arguments.of(OwnConnectionInCancel.class, "its own connection, but would be skipped"),
                Arguments.of(AwaitedQuery.class, "that uses the database"),
                Arguments.of(Suspending.class, "suspends the caller's transaction"),
                Arguments.of(AwaitedAsync.class, "waits for the @Async method"),
                Arguments.of(AwaitedListener.class, "wait for the @Async listener"),
                Arguments.of(OwnPool.class, "but would be skipped"),
                Arguments.of(MapperOnOwnPool.class, "but would be skipped"),
                Arguments.of(InCache.class, "but would be skipped"),
                Arguments.of(InMemory.class, "but would be skipped"),
                Arguments.of(InField.class, "but would be skipped"),
                Arguments.of(ThroughGetter.class, "calls DataSource.getConnection"),
                Arguments.of(Incrementing.class, "useNewConnection"));
    }

    @ParameterizedTest
    @MethodSource("participants")
    void aTransactionalCallerIsRefused(Class<?> participant, String reason) {
        DataSource database = Banks.database();
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("create table holds (id int)");
        Banks.on(database, participant, Prices.class, Shop.class).run(context -> {
            assertThatThrownBy(
                    () -> context.getBean(Shop.class).order(() -> context.getBean(Gateway.class).authorize(1)))
                    .hasStackTraceContaining(reason);
            assertThat(jdbc.queryForList("select id from holds")).isEmpty();
        });
    }
}

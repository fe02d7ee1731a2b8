package example.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.GlobalTransaction;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.TransactionContext;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs the recipes of the Kafka guide against a broker and PostgreSQL. Each order must be either paid once or dead-lettered. */
@Tag("nightly")
@ParameterizedClass
@EnumSource(KafkaRecipesIT.Recipe.class)
class KafkaRecipesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    /** Spring Kafka's default error handling skips a record after this many deliveries. */
    private static final int DEFAULT_ATTEMPTS = 10;

    enum Recipe {
        TCC, BATCH, KAFKA_TRANSACTIONS, SAGA
    }

    @EnableAutoConfiguration
    @Import({Bank.class, Bank.Reservations.class, Bank.Payments.class, Checkout.class})
    static class Shop {
        @Bean
        HikariDataSource dataSource() {
            HikariDataSource pool = new HikariDataSource();
            pool.setDataSource(new UnreliableCommits(postgres.getPostgresDatabase()));
            return pool;
        }
    }

    /** Selects a transaction manager whose commit Holdfast cannot check. */
    static class KafkaCheckout {
        private final JdbcTemplate db;
        private final Money money;

        KafkaCheckout(JdbcTemplate db, Money money) {
            this.db = db;
            this.money = money;
        }

        @GlobalTransaction
        @Transactional("kafkaTransactionManager")
        public void place(String id) {
            db.update("insert into orders values (?, 'placed')", id);
            money.charge(id);
        }
    }

    private static Broker broker;
    private static EmbeddedPostgres postgres;
    @SuppressWarnings("NullAway.Init") // set for each recipe
    private static ConfigurableApplicationContext shop;

    private final Recipe recipe;
    private final Bank bank = shop.getBean(Bank.class);
    private final String order = UUID.randomUUID().toString();

    KafkaRecipesIT(Recipe recipe) {
        this.recipe = recipe;
    }

    @BeforeAll
    static void startServers() throws IOException {
        broker = new Broker();
        postgres = EmbeddedPostgres.builder().setPGStartupWait(TIMEOUT).start();
        JdbcTemplate db = new JdbcTemplate(postgres.getPostgresDatabase());
        db.execute("create table orders (id varchar(64) primary key, state varchar(8) not null)");
        db.execute("create table payments (id text, order_id text, state text)");
    }

    @AfterAll
    static void stopServers() throws IOException {
        broker.close();
        postgres.close();
    }

    @BeforeParameterizedClassInvocation
    static void startShop(Recipe recipe) {
        StandardEnvironment environment = new StandardEnvironment();
        // The build sets holdfast.root, which is no setting of an application.
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        SpringApplicationBuilder builder = new SpringApplicationBuilder(Shop.class).environment(environment).properties(
                "spring.application.name=shop", "holdfast.server=embedded", "holdfast.fence.create=always",
                "holdfast.deadline=2min", "spring.kafka.bootstrap-servers=" + broker.address(),
                "spring.kafka.consumer.group-id=" + Broker.GROUP, "spring.kafka.consumer.auto-offset-reset=earliest",
                "spring.kafka.consumer.value-deserializer=" + Deliveries.class.getName(),
                "spring.kafka.listener.concurrency=2", "spring.kafka.listener.poll-timeout=500ms",
                "spring.kafka.consumer.heartbeat-interval=300ms",
                "spring.kafka.producer.properties.max.request.size=4000000",
                "spring.kafka.consumer.properties.max.poll.interval.ms=6000");
        shop = (switch (recipe) {
            case TCC -> builder.sources(OrderListener.class, ErrorHandling.class);
            case BATCH -> builder.sources(BatchListener.class, ErrorHandling.class);
            case SAGA -> builder.sources(SagaListener.class, ErrorHandling.class);
            case KAFKA_TRANSACTIONS ->
                builder.sources(OrderListener.class, KafkaTransactions.class, KafkaCheckout.class)
                        .properties("spring.kafka.producer.transaction-id-prefix=shop-");
        }).run();
    }

    @AfterParameterizedClassInvocation
    static void stopShop() {
        shop.close();
    }

    @Test
    void duplicateRecordPaysOnce() throws Exception {
        broker.send(order, order);
        assertPlaced(order);
    }

    @Test
    void rejectionAffectsOnlyItsRecordAndSurvivesRedelivery() throws Exception {
        once(() -> {
            throw new RejectedException("insufficient funds");
        });
        broker.send("before-" + order, order, "after-" + order);
        assertDeadLettered();

        KafkaListenerEndpointRegistry listeners = shop.getBean(KafkaListenerEndpointRegistry.class);
        listeners.stop();
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> broker.rewind(3));
        listeners.start();

        assertDeadLettered();
        assertPlaced("before-" + order);
        assertPlaced("after-" + order);
    }

    @Test
    void longOutageDropsNothingAndPublishesNothingEarly() throws Exception {
        AtomicBoolean isDown = new AtomicBoolean(true);
        bank.beforePayment(order, () -> {
            if (isDown.get()) {
                throw new IllegalStateException("the bank is down");
            }
        });
        broker.send(order);
        try {
            await().atMost(TIMEOUT).until(() -> Deliveries.of(order) > DEFAULT_ATTEMPTS + 1);
            assertThat(broker.read("orders-placed")).doesNotContain(order);
        } finally {
            isDown.set(false);
        }
        assertPlaced(order);
    }

    /** A TCC blocks its consumer until the other one takes over the partition. A Saga is pending, and is redelivered. */
    @Test
    void redeliveryDuringTheFirstAttemptPaysOnce() throws Exception {
        JdbcTemplate observer = new JdbcTemplate(postgres.getPostgresDatabase());
        AtomicBoolean hasOverlapped = new AtomicBoolean();
        once(() -> {
            await().atMost(TIMEOUT).until(() -> recipe == Recipe.SAGA
                    ? Deliveries.of(order) > 1
                    : !observer.queryForList("select pid from pg_locks where not granted").isEmpty());
            hasOverlapped.set(true);
        });
        broker.send(order);
        assertPlaced(order);
        assertThat(hasOverlapped).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void commitWithAnUnknownOutcomePaysOnce(UnreliableCommits.Loss loss) throws Exception {
        UnreliableCommits database = (UnreliableCommits) shop.getBean(HikariDataSource.class).getDataSource();
        int before = database.losses();
        once(() -> database.lose(loss));
        broker.send(order);
        assertPlaced(order);
        assertThat(database.losses()).isEqualTo(before + 1);
    }

    @Test
    void cancellationRetriesATccAndDeadLettersASaga() throws Exception {
        CompletableFuture<String> gid = new CompletableFuture<>();
        AtomicBoolean isCancelled = new AtomicBoolean();
        once(() -> {
            gid.complete(TransactionContext.current().gid());
            await().atMost(TIMEOUT).untilTrue(isCancelled);
        });
        broker.send(order);
        shop.getBean(Holdfast.class).cancel(gid.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        isCancelled.set(true);
        if (recipe == Recipe.SAGA) {
            assertDeadLettered();
        } else {
            assertPlaced(order);
        }
    }

    @Test
    void aFailureThatSpringKafkaConsidersFatalIsRetried() throws Exception {
        once(() -> {
            throw new ClassCastException();
        });
        broker.send(order);

        assertPlaced(order);
    }

    @Test
    @SuppressWarnings({"unchecked", "FutureReturnValueIgnored"})
    void anActionIsRetriedIfItsRecordCouldBeLost() {
        KafkaTemplate<String, String> kafka = shop.getBean(KafkaTemplate.class);
        AtomicInteger attempts = new AtomicInteger();
        bank.beforePayment(order, () -> {
            if (attempts.incrementAndGet() == 1) {
                // The broker rejects the larger record asynchronously.
                kafka.send("orders-placed", "x".repeat(kafka.isTransactional() ? 1 : 2_000_000));
            } else if (attempts.get() == 2) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean isReadOnly) {
                        kafka.send("orders-placed", "x".repeat(2_000_000));
                    }
                });
            } else if (!kafka.isTransactional()) {
                kafka.send("orders-placed", "x".repeat(2_000_000)).handle((sent, failure) -> "tolerated").join();
            }
        });

        shop.getBean(Holdfast.class).saga().then(shop.getBean(Payment.class)::pay, order).waitUpTo(TIMEOUT).run().get();

        assertThat(attempts).hasValue(3);
        assertThat(bank.payments(order)).containsExactly("paid");
    }

    @Test
    @SuppressWarnings("unchecked")
    void aLocalTryCannotPublishInTheTransactionOfItsCaller() {
        assumeTrue(recipe == Recipe.KAFKA_TRANSACTIONS);
        once(() -> shop.getBean(KafkaTemplate.class).send("orders-placed", order).join());

        assertThatThrownBy(() -> shop.getBean(Checkout.class).place(order))
                .hasMessageContaining("executeInTransaction");
    }

    @Test
    void kafkaTransactionCannotDecideAnOrder() {
        assumeTrue(recipe == Recipe.KAFKA_TRANSACTIONS);
        assertThatThrownBy(() -> shop.getBean(KafkaCheckout.class).place(order))
                .isInstanceOf(IllegalStateException.class);
        assertThat(shop.getBean(JdbcTemplate.class).queryForList("select id from orders", String.class))
                .doesNotContain(order);
        assertThat(bank.payments(order)).isEmpty();
    }

    private void once(Runnable fault) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        bank.beforePayment(order, () -> {
            if (isFirst.getAndSet(false)) {
                fault.run();
            }
        });
    }

    private void assertPlaced(String id) {
        assertResult(id, List.of("paid"), "orders-placed", "orders-dlt");
    }

    private void assertDeadLettered() {
        assertResult(order, List.of(), "orders-dlt", "orders-placed");
    }

    private void assertResult(String id, List<String> payments, String topic, String otherTopic) {
        await().atMost(TIMEOUT).until(broker::isConsumed);
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(bank.payments(id)).isEqualTo(payments);
            assertThat(broker.read(topic)).contains(id);
        });
        assertThat(broker.read(otherTopic)).doesNotContain(id);
    }
}

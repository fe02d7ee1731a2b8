package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.RejectedException;
import io.holdfast.client.Holdfast;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import io.holdfast.spring.internal.jpa.LateBranches;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostLoad;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.h2.api.Trigger;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** A transactional caller, its listeners and its branches write one row, whose entity has no version. */
class UnversionedEntitiesTest extends JpaApplication {

    private static final int THROUGH_SYNONYM = 7;
    private static final int REJECTED = 13;
    private static final AtomicInteger LOADS = new AtomicInteger();
    private static volatile boolean isRated;

    @Entity(name = "Crate")
    static class Crate {
        @Id
        public long id = 1;
        public int free = 100;
        public int sold;
        public String note = "";
        @ElementCollection
        public Set<String> tags = new HashSet<>(Set.of("held"));
        @ElementCollection
        public Map<String, Integer> shares = new HashMap<>(Map.of("shop", 1, "carrier", 1));
        @ElementCollection
        public List<String> history = new ArrayList<>(List.of("new"));
        public LocalDate exchangedOn;
        public LocalDate modifiedOn;
        public Integer rating;

        @PostLoad
        void loaded() {
            LOADS.incrementAndGet();
            rating = isRated && rating == null ? Integer.valueOf(0) : rating;
        }
    }

    @Embeddable
    static class Tax {
        public BigDecimal tax = new BigDecimal("11.8881");
    }

    @Embeddable
    static class Address {
        public @Nullable String street;
    }

    @Entity(name = "Tally")
    static class Tally {
        @Id
        public long id = 1;

        public double balance = 100_000_000;
        @Column(columnDefinition = "char(10)")
        public String label = "new";
        @Column(columnDefinition = "numeric(8,2)")
        public double unit = 10.0 / 3;
        public Tax tax = new Tax();
        public Address address = new Address();
        public String note = "";
    }

    public static class CountChanges implements Trigger {
        @Override
        public void fire(Connection connection, Object[] before, Object[] after) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute("update Tally set balance = balance - 30");
            }
        }
    }

    static class Crates implements Banks.Money {
        private static volatile CompletableFuture<Boolean> mayConfirm = CompletableFuture.completedFuture(true);

        private final EntityManager entities;

        Crates(EntityManagerFactory factory) {
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        private Crate locked() {
            return (Crate) entities.createNativeQuery("select * from Crate for update", Crate.class).getSingleResult();
        }

        @Override
        @Transactional
        public void hold(int amount) {
            if (amount == THROUGH_SYNONYM) {
                entities.createNativeQuery("update stock set free = free - 7").executeUpdate();
                return;
            }
            locked().free -= amount;
            if (amount == REJECTED) {
                throw new RejectedException("sold out");
            }
        }

        @Override
        public void take(int amount) {
            assertThat(mayConfirm).succeedsWithin(Duration.ofSeconds(60));
            locked().sold += amount;
        }

        @Override
        public void release(int amount) {
            locked().free += amount;
        }
    }

    static class Notifying extends Crates {
        private final ApplicationContext context;

        Notifying(EntityManagerFactory factory, ApplicationContext context) {
            super(factory);
            this.context = context;
        }

        @Override
        @Transactional
        public void take(int amount) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    new JdbcTemplate(context.getBean(DataSource.class)).update("update Crate set note = 'notified'");
                    context.getBean(Holdfast.class).saga().then(context.getBean(MessagesTest.Mail.class)::send, "sold")
                            .start();
                }
            });
        }
    }

    @EnableAsync
    static class Background {
        @Async
        public CompletableFuture<Object> get(Supplier<Object> work) {
            return CompletableFuture.completedFuture(work.get());
        }
    }

    private void run(ContextConsumer<ApplicationContext> test) {
        run("30s", test);
    }

    private void run(String wait, ContextConsumer<ApplicationContext> test) {
        application(Crate.class, Tally.class)
                .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class,
                        TaskExecutionAutoConfiguration.class, JoiningAutoConfiguration.class))
                .withPropertyValues("holdfast.wait=" + wait).withBean(Crates.class).withBean(Shop.class)
                .withBean(Background.class)
                .run(context -> {
                    context.getBean(Shop.class).local(() -> entities(context).persist(new Crate()));
                    test.accept(context);
                });
    }

    private JdbcTemplate other() {
        return new JdbcTemplate(pool.getDataSource());
    }

    private Collection<Object> row() {
        return other().queryForMap("select free, sold, note from Crate").values();
    }

    private static void assertConflict(ThrowingCallable write) {
        assertThatThrownBy(write).hasStackTraceContaining("could erase the write of a branch");
    }

    private void awaitConfirm() {
        Eventually.holds("the Confirm", () -> row().contains(30));
    }

    private static void orderAndListen(ApplicationContext context, Runnable listener) throws Exception {
        context.getBean(Shop.class).order(() -> {
            context.getBean(Banks.Money.class).hold(30);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    listener.run();
                }
            });
        });
    }

    @Test
    void aTryThatLocksAStaleEntityInNativeSqlFails() {
        run(context -> {
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                entities(context).find(Crate.class, 1L);
                other().update("update Crate set free = 90");
                context.getBean(Banks.Money.class).hold(30);
            })).hasStackTraceContaining("differs from the database");

            assertThat(row()).containsExactly(90, 0, "");
        });
    }

    @Test
    void aTryThatChangesAReadOnlyEntityOfItsCallerFails() {
        run(context -> {
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                entities(context).createQuery("from Crate", Crate.class).setHint("org.hibernate.readOnly", true)
                        .getSingleResult();
                context.getBean(Banks.Money.class).hold(30);
            })).hasStackTraceContaining("has loaded that entity as read-only");
            assertThat(row()).containsExactly(100, 0, "");
        });
    }

    @Test
    void theCallerCannotEraseWhatATryHasWrittenUnderAnotherTableName() {
        run(context -> {
            other().execute("create synonym stock for Crate");

            assertConflict(() -> context.getBean(Shop.class).order(() -> {
                Crate crate = entities(context).find(Crate.class, 1L);
                context.getBean(Banks.Money.class).hold(THROUGH_SYNONYM);
                crate.note = "ordered";
            }));

            assertThat(row()).containsExactly(100, 0, "");
        });
    }

    @Test
    void aValueThatTheDatabaseHasNormalizedIsNoConflict() {
        run(context -> {
            context.getBean(Shop.class).order(() -> {
                Tally tally = new Tally();
                entities(context).persist(tally);
                context.getBean(Banks.Money.class).hold(30);
                tally.note = "ordered";
                entities(context).flush();
                assertThat(tally.label).isEqualTo("new");
                assertThat(tally.unit).isEqualTo(10.0 / 3);
                tally.label = "paid";
            });
            assertThat(other().queryForMap("select trim(label), note from Tally").values())
                    .containsExactly("paid", "ordered");
        });
    }

    @Test
    void theCallerCannotOverwriteANumberThatATriggerHasChanged() {
        run(context -> {
            other().execute("create trigger counting after update on Crate for each row call '"
                    + CountChanges.class.getName() + "'");
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                Tally tally = new Tally();
                entities(context).persist(tally);
                context.getBean(Banks.Money.class).hold(30);
                entities(context).flush();
                tally.balance -= 1;
            })).hasStackTraceContaining("could erase the write of a branch");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLaterSessionOfTheRequestCannotEraseAConfirmThatRanAfterTheWait(boolean isAsync) {
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest()));
        Crates.mayConfirm = new CompletableFuture<>();
        try {
            run("50ms", context -> {
                context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(30));
                Supplier<Object> followUp = () -> transaction(context).execute(status -> {
                    Crate crate = entities(context).find(Crate.class, 1L);
                    Crates.mayConfirm.complete(true);
                    awaitConfirm();
                    crate.note = "mailed";
                    return crate;
                });
                assertConflict(isAsync ? context.getBean(Background.class).get(followUp)::join : followUp::get);
                assertThat(row()).containsExactly(70, 30, "");
                RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest()));
                assertThat(LateBranches.arePossible()).as("in the next request of this thread").isFalse();
            });
        } finally {
            Crates.mayConfirm.complete(true);
            RequestContextHolder.resetRequestAttributes();
        }
    }

    @Test
    void aSlowListenerCannotEraseTheConfirm() {
        Crates.mayConfirm = new CompletableFuture<>();
        run(context -> {
            TransactionTemplate own = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            orderAndListen(context, () -> assertConflict(() -> own.executeWithoutResult(status -> {
                Crate crate = entities(context).find(Crate.class, 1L);
                Crates.mayConfirm.complete(true);
                awaitConfirm();
                crate.note = "mailed";
            })));

            assertThat(row()).containsExactly(70, 30, "");
        });
    }

    @Test
    void aListenerThatSavesTheEntityOfItsCallerCannotEraseTheConfirm() {
        Crates.mayConfirm = new CompletableFuture<>();
        run(context -> {
            TransactionTemplate own = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            orderAndListen(context, () -> {
                Crate ofCaller = entities(context).find(Crate.class, 1L);
                for (String note : List.of("mailed", "")) {
                    ofCaller.note = note;
                    own.executeWithoutResult(status -> entities(context).merge(ofCaller));
                    assertThat(row()).containsExactly(70, 0, note);
                }
                Crates.mayConfirm.complete(true);
                awaitConfirm();
                assertThatThrownBy(() -> own.executeWithoutResult(status -> entities(context).merge(ofCaller)))
                        .hasStackTraceContaining("could erase the write of a branch");

            });
            assertThat(row()).containsExactly(70, 30, "");
        });
    }

    @Test
    void anAsyncListenerCannotEraseAConfirmWithTheEntityOfItsCaller() {
        run(context -> {
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            CompletableFuture<Object> saved = new CompletableFuture<>();
            try (EntityManager inView = factory.createEntityManager()) {
                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(inView));
                Crate ofCaller = inView.find(Crate.class, 1L);
                orderAndListen(context, () -> {
                    var unused = context.getBean(Background.class).get(() -> {

                        ofCaller.note = "mailed";
                        return transaction(context).execute(status -> entities(context).merge(ofCaller));
                    }).whenComplete((crate, failure) -> saved.complete(String.valueOf(failure)));
                });
                assertThat(saved).succeedsWithin(Duration.ofSeconds(30)).asString().contains("differs from its row");
            }
            assertThat(row()).startsWith(70, 30).doesNotContain("mailed");
        });
    }

    @Test
    void savingTheEntityThatACallerHasReturnedCannotEraseTheConfirm() {
        run(context -> {
            AtomicReference<Crate> returned = new AtomicReference<>();
            context.getBean(Shop.class).order(() -> {
                returned.set(entities(context).find(Crate.class, 1L));
                context.getBean(Banks.Money.class).hold(30);
            });
            Crate crate = Objects.requireNonNull(returned.get());
            crate.note = "mailed";

            assertThatThrownBy(
                    () -> transaction(context).executeWithoutResult(status -> entities(context).merge(crate)))
                    .hasStackTraceContaining("could erase the write of a branch");
            assertThat(row()).containsExactly(70, 30, "");

            crate.sold += 30;
            assertThatThrownBy(
                    () -> transaction(context).executeWithoutResult(status -> entities(context).merge(crate)),
                    "an equal increment").hasStackTraceContaining("could erase the write of a branch");
        });
    }

    @Test
    void savingAnEntityThatWasLoadedBeforeALateConfirmCannotEraseIt() {
        Crates.mayConfirm = new CompletableFuture<>();
        try {
            run("50ms", context -> {
                context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(30));
                TransactionTemplate reading = transaction(context);
                reading.setReadOnly(true);
                Crate crate = reading.execute(status -> entities(context).find(Crate.class, 1L));
                Crates.mayConfirm.complete(true);
                awaitConfirm();

                assertThatThrownBy(
                        () -> transaction(context).executeWithoutResult(status -> entities(context).merge(crate)))
                        .hasStackTraceContaining("could erase the write of a branch");
                assertThat(row()).containsExactly(70, 30, "");
            });
        } finally {
            Crates.mayConfirm.complete(true);
        }
    }

    @Test
    void savingAnEntityCannotKeepTheReservationOfAFailedTry() {
        run(context -> {
            AtomicReference<Crate> loaded = new AtomicReference<>();
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                loaded.set(entities(context).find(Crate.class, 1L));
                context.getBean(Banks.Money.class).hold(REJECTED);
            })).isInstanceOf(RejectedException.class);

            assertThatThrownBy(
                    () -> transaction(context).executeWithoutResult(status -> entities(context).merge(loaded.get())))
                    .hasStackTraceContaining("its own write was rolled back");
            assertThat(row()).containsExactly(100, 0, "");
        });
    }

    @Test
    void aGuardedSessionCannotReplaceACollectionThatHasChanged() {
        run(context -> {
            TransactionTemplate own = transaction(context);
            own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            orderAndListen(context, () -> assertThatThrownBy(() -> own.executeWithoutResult(status -> {
                Crate crate = entities(context).find(Crate.class, 1L);
                crate.tags = new HashSet<>(crate.tags);
                other().update("update Crate_tags set tags = 'sold'");
            })).hasStackTraceContaining("could erase the write of a branch"));

            assertThat(other().queryForList("select tags from Crate_tags", String.class)).containsExactly("sold");
        });
    }

    @Test
    void aGuardedSessionChangesOnlyTheKeysOfAMapThatAreCurrent() {
        run(context -> {
            TransactionTemplate own = transaction(context);
            own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            Consumer<String> increment = key -> own.executeWithoutResult(status -> {
                entities(context).find(Crate.class, 1L).shares.merge(key, 1, Integer::sum);
                other().update("update Crate_shares set shares = shares + 10 where shares_key = 'shop'");
            });
            orderAndListen(context, () -> {
                increment.accept("carrier");
                assertThatThrownBy(() -> increment.accept("shop"))
                        .hasStackTraceContaining("could erase the write of a branch");
            });

            assertThat(other().queryForList("select shares from Crate_shares", Integer.class)).containsOnly(2, 21);
        });
    }

    @Test
    void savingADetachedEntityKeepsTheTimesAndElementsOfAConfirm() {
        run(context -> {
            AtomicReference<Crate> returned = new AtomicReference<>();
            context.getBean(Shop.class).order(() -> {
                returned.set(entities(context).find(Crate.class, 1L));
                Hibernate.initialize(returned.get().history);
                context.getBean(Banks.Money.class).hold(0);
            });
            other().update("update Crate set modifiedOn = current_date");
            other().update("insert into Crate_history (Crate_id, history) values (1, 'sold')");
            Crate crate = returned.get();
            Runnable save = () -> transaction(context).executeWithoutResult(status -> entities(context).merge(crate));

            crate.note = "mailed";
            save.run();
            crate.history.add("mailed");
            assertThatThrownBy(save::run).hasStackTraceContaining("could erase the write of a branch");

            assertThat(other().queryForList("select note from Crate where modifiedOn is not null", String.class))
                    .containsExactly("mailed");
            assertThat(other().queryForList("select history from Crate_history", String.class)).containsOnly("new",
                    "sold");
        });
    }

    @Test
    void savingADetachedEntityCannotEraseABusinessDate() {
        run(context -> {
            AtomicReference<Crate> returned = new AtomicReference<>();
            context.getBean(Shop.class).order(() -> {
                returned.set(entities(context).find(Crate.class, 1L));
                context.getBean(Banks.Money.class).hold(0);
            });
            other().update("update Crate set exchangedOn = current_date");

            assertThatThrownBy(
                    () -> transaction(context).executeWithoutResult(status -> entities(context).merge(returned.get())))
                    .hasStackTraceContaining("could erase the write of a branch");
        });
    }

    @Test
    void theJdbcWriteOfABranchListenerCommitsBeforeItsSagaInAPoolWithoutAutoCommit() {
        pool.setAutoCommit(false);
        application(Crate.class).withPropertyValues("holdfast.wait=30s")
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .withBean(Notifying.class).run(context -> {
                    other().update("insert into Crate (id, free, sold, note) values (1, 100, 0, '')");
                    Banks.hold(context, 1).get();
                    assertThat(post.sent.poll(30, TimeUnit.SECONDS))
                            .isEqualTo("sold");
                    assertThat(row()).contains("notified");
                });
    }

    @Test
    void anAsyncListenerStartsAfterTheConfirm() {
        run(context -> {
            CompletableFuture<Object> seen = new CompletableFuture<>();
            orderAndListen(context, () -> {
                var unused = context.getBean(Background.class).get(this::row).thenAccept(seen::complete);
                awaitConfirm();
                assertThat(seen).isNotDone();
            });
            assertThat(seen).succeedsWithin(Duration.ofSeconds(30)).asString().isEqualTo("[70, 30, ]");
        });
    }

    @Test
    void theCallerCannotOverwriteTextInARowThatItHasInserted() {
        run(context -> assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
            Tally tally = new Tally();
            entities(context).persist(tally);
            context.getBean(Banks.Money.class).hold(30);
            entities(context).createNativeQuery("update Tally set note = 'backorder'").executeUpdate();
            tally.note += "placed";
        })).hasStackTraceContaining("could erase the write of a branch"));
    }

    @Test
    void aSecondSaveOfADetachedEntityCannotEraseAConfirm() {
        run(context -> {
            Tally tally = new Tally();
            context.getBean(Shop.class).order(() -> {
                entities(context).persist(tally);
                context.getBean(Banks.Money.class).hold(0);
            });
            Runnable save = () -> transaction(context).executeWithoutResult(status -> entities(context).merge(tally));
            for (String note : List.of("queued", "", "mailed")) {
                tally.note = note;
                save.run();
            }

            other().update("update Tally set note = 'paid'");

            assertThatThrownBy(save::run).hasStackTraceContaining("could erase the write of a branch");
        });
    }

    @Test
    void aLoadCallbackIsNeitherAConflictNorRepeated() {
        run(context -> {
            LOADS.set(0);
            isRated = true;
            try {
                context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(30));
            } finally {
                isRated = false;
            }

            assertThat(row()).containsExactly(70, 30, "");
            assertThat(LOADS).as("in the Try and in the Confirm").hasValue(2);
        });
    }
}

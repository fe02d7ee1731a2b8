package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.Operation;
import io.holdfast.spring.internal.instrumentation.ObservedTemplates;
import io.holdfast.spring.internal.jpa.RacingEntities;
import jakarta.persistence.CascadeType;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PostLoad;
import jakarta.persistence.QueryHint;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.Subselect;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.data.domain.ScrollPosition;
import org.springframework.data.domain.Window;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.jpa.repository.QueryHints;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactoryBean;
import org.springframework.data.querydsl.EntityPathResolver;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An operation that is not transactional itself calls services and repositories, which its fence puts into one session. */
class EntitiesBetweenCallsTest extends JpaApplication {

    @Entity(name = "Wallet")
    static class Wallet {
        @Id
        public long id = 1;
        @Embedded
        public Amount balance = new Amount();
        public Instant used = Instant.EPOCH;
        public BigDecimal rate = BigDecimal.ZERO;
        @ElementCollection
        public List<String> notes = new ArrayList<>();
        @OneToMany(mappedBy = "wallet", cascade = CascadeType.ALL)
        public List<Card> cards = new ArrayList<>();
    }

    @Entity(name = "Card")
    static class Card {
        @Id
        public long id = 1;
        @Version
        public int version;
        public int spent;
        @ManyToOne
        public @Nullable Wallet wallet;
        public @Nullable Long owner;
        @ElementCollection
        public List<Integer> limits = new ArrayList<>();
        @ManyToOne
        @JoinColumn(name = "owner", insertable = false, updatable = false)
        public @Nullable Wallet ownerWallet;
        @ManyToOne
        public @Nullable Coupon coupon;
    }

    @Entity(name = "Coupon")
    static class Coupon {
        @Id
        public long id = 1;
        public final int cents;
        public int used;
        @Transient
        public int doubled;

        @PostLoad
        void compute() {
            doubled = 2 * (cents - used);
        }

        Coupon() {
            this(0);
        }

        Coupon(int cents) {
            this.cents = cents;
        }
    }

    @Entity(name = "Balance")
    @Immutable
    @Subselect("select id, cents from Wallet")
    static class Balance {
        @Id
        public long id;
        public int cents;
    }

    public record Row(Wallet wallet, long id) {}

    public interface Summary {
        @Value("#{target.balance.cents}")
        int getCents();
    }

    interface Coupons extends JpaRepository<Coupon, Long> {}

    public interface Funds {
        int funds();

        Wallet creditReturning();

        List<Card> addCard();
    }

    public record FundsQuery(EntityManager entities) implements Funds {
        @Override
        public int funds() {
            return entities.createQuery("from Wallet", Wallet.class).getSingleResult().balance.cents;
        }

        @Override
        public Wallet creditReturning() {
            return (Wallet) entities.createNativeQuery(
                    "select * from final table (update Wallet set cents = cents + 5)", Wallet.class).getSingleResult();
        }

        @Override
        public List<Card> addCard() {
            Card card = new Card();
            card.id = entities.createQuery("select max(id) + 1 from Card", Long.class).getSingleResult();
            card.wallet = entities.getReference(Wallet.class, 1L);
            entities.persist(card);
            return List.of(card);
        }
    }

    interface Wallets extends JpaRepository<Wallet, Long>, Funds {
        @Query(value = "select * from Wallet for update", nativeQuery = true)
        Wallet lock();

        @Query("from Wallet")
        @QueryHints(@QueryHint(name = "org.hibernate.readOnly", value = "true"))
        Wallet readOnly();

        @Query("select new io.holdfast.spring.EntitiesBetweenCallsTest$Row(w, w.id) from Wallet w")
        Row row();

        Summary findSummaryById(long id);

        Window<Wallet> findFirst5ByOrderById(ScrollPosition position);

        @Query("from Wallet")
        Stream<Wallet> stream();

        @Query("from Card")
        List<Card> cards();

        @Modifying
        @Query("update Wallet set balance.cents = balance.cents + 30")
        void credit();

        @Modifying(clearAutomatically = true)
        @Query("update Card set spent = spent + 1")
        void countUse();
    }

    static class Service {
        @Transactional
        public void write(Runnable code) {
            code.run();
        }

        @Transactional(readOnly = true)
        public <T> T read(Supplier<T> query) {
            return query.get();
        }
    }

    @Configuration
    @EnableTransactionManagement
    static class Advice {}

    private record Calls(Service service, Wallets wallets, Coupons coupons, EntityManager entities,
            TransactionTemplate template) {
        Wallet wallet() {
            return wallets.findById(1L).orElseThrow();
        }
    }

    private interface Program {
        void run(Calls calls);
    }

    private final JdbcTemplate sql = new JdbcTemplate(pool);

    private void check(String response, int balance, Program program) {
        application(Wallet.class, Card.class, Coupon.class, Balance.class).withUserConfiguration(Advice.class)
                .withBean(Service.class)
                .run(context -> {
                    EntityManager entities = entities(context);
                    Calls calls = new Calls(context.getBean(Service.class), repository(context, Wallets.class),
                            repository(context, Coupons.class), entities, transaction(context));
                    transaction(context).executeWithoutResult(status -> {
                        Card card = new Card();
                        card.wallet = new Wallet();
                        entities.persist(card.wallet);
                        entities.persist(card);
                    });
                    code = () -> program.run(calls);
                    assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
                    assertThat(sql.queryForObject("select cents from Wallet", Integer.class)).isEqualTo(balance);
                });
    }

    private <R extends JpaRepository<T, Long>, T> R repository(ApplicationContext context, Class<R> type) {
        var repository = new JpaRepositoryFactoryBean<R, T, Long>(type);
        repository.setEntityManager(entities(context));
        repository.setEntityPathResolver(context.getBeanProvider(EntityPathResolver.class));
        repository.setTransactionManager(context.getBeanNamesForType(PlatformTransactionManager.class)[0]);
        repository.setBeanFactory(context.getAutowireCapableBeanFactory());
        repository.setCustomImplementation(new FundsQuery(entities(context)));
        repository.afterPropertiesSet();
        return repository.getObject();
    }

    private void concurrently(String update) {
        CompletableFuture.runAsync(() -> sql.update(update),
                task -> new Thread(null, task, "concurrent", 0, false).start()).join();
    }

    @Test
    void aLockingQueryReturnsTheCurrentRow() {
        check("Done", 35, calls -> {
            calls.service.read(calls::wallet);
            concurrently("update Wallet set cents = 5");
            calls.service.write(() -> calls.wallets.lock().balance.cents += 30);
        });
    }

    @Test
    void theLockOfAGuardedSessionIsNoConflict() {
        check("Done", 35, calls -> {
            RacingEntities.guard(TransactionSynchronizationManager.getResourceMap().values());
            calls.service.read(calls::wallet);
            concurrently("update Wallet set cents = 5");
            calls.service.write(() -> calls.wallets.lock().balance.cents += 30);
        });
    }

    @Test
    void anAssociationIsReloadedWithItsOwner() {
        check("Done", 35, calls -> {
            calls.wallet();
            concurrently("update Wallet set cents = 5");
            calls.service.write(() -> calls.wallets.cards().stream().map(card -> card.wallet)
                    .filter(Objects::nonNull).forEach(wallet -> wallet.balance.cents += 30));
        });
    }

    @Test
    void aLaterCallSeesAnUpdateQuery() {
        check("Done", 60, calls -> {
            calls.wallet();
            calls.service.write(calls.wallets::credit);
            calls.service.write(() -> calls.entities.find(Wallet.class, 1L).balance.cents *= 2);
        });
    }

    @Test
    void aLaterCallSeesNewElementsAndDeletions() {
        check("Done", 0, calls -> {
            assertThat(calls.wallet().notes).isEmpty();
            calls.entities.find(Card.class, 1L);
            sql.update("insert into Wallet_notes values (1, 'paid')");
            sql.update("delete from Card");
            assertThat(calls.wallet().notes).containsExactly("paid");
            assertThat(calls.service.<Boolean>read(() -> calls.entities.find(Card.class, 1L) == null)).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEarlierEntityNeitherRestoresNorSkipsItsOldValues(boolean isSaved) {
        check("has changed since an earlier call", 0, calls -> {
            Wallet wallet = calls.wallet();
            calls.wallets.credit();
            if (isSaved) {
                calls.wallets.save(wallet);
            } else {
                wallet.used = Instant.now();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"find", "repository", "owner", "sum"})
    void anEarlierEntityKeepsItsValuesAfterAnUpdateQuery(String later) {
        check("Done", 30, calls -> {
            Wallet wallet = Objects.requireNonNull(calls.wallets.cards().get(0).wallet);
            calls.wallets.credit();
            assertThat(calls.service.<Number>read(() -> switch (later) {
                case "find" -> calls.wallet().balance.cents;
                case "repository" -> calls.wallets.findAll().get(0).balance.cents;
                case "owner" -> Objects.requireNonNull(calls.wallets.cards().get(0).wallet).balance.cents;
                default -> calls.entities.createQuery("select sum(balance.cents) from Wallet", Long.class)
                        .getSingleResult();
            }).intValue()).isEqualTo(30);
            assertThat(wallet.balance.cents).isZero();
        });
    }

    @Test
    void aQueryThatWritesRunsOnceAndReturnsCurrentRows() {
        check("Done", 35, calls -> {
            Wallet wallet = calls.wallet();
            calls.wallets.credit();
            assertThat(Objects.requireNonNull(calls.wallets.addCard().get(0).wallet).balance.cents).isEqualTo(30);
            assertThat(calls.wallets.creditReturning().balance.cents).isEqualTo(35);
            assertThat(wallet.balance.cents).isZero();
            assertThat(sql.queryForList("select id from Card")).hasSize(2);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"save", "change", "change of owner"})
    void itCannotBeWrittenAfterThat(String write) {
        check("has changed since an earlier call", 0, calls -> {
            Card card = calls.wallets.cards().get(0);
            Wallet wallet = calls.wallet();
            calls.wallets.credit();
            calls.wallet();
            switch (write) {
                case "save" -> calls.wallets.save(wallet);
                case "change" -> wallet.balance.cents += 5;
                default -> card.spent++;
            }
        });
    }

    @Test
    void aChangeToAStaleValueFails() {
        check("has changed since an earlier call", 0, calls -> {
            Wallet wallet = calls.wallet();
            calls.wallets.credit();
            wallet.balance.cents += 5;
        });
    }

    @Test
    void aReloadDoesNotHideAVersionConflict() {
        check("another transaction", 0, calls -> {
            Card card = calls.wallets.cards().get(0);
            concurrently("update Card set spent = 5, version = 7");
            assertThat(calls.wallets.cards().get(0).spent).isEqualTo(5);
            card.spent++;
        });
    }

    @Test
    void aRoundedTimeIsNoConflict() {
        check("Done", 30, calls -> {
            Wallet wallet = calls.wallet();
            calls.service.write(() -> wallet.used = Instant.ofEpochSecond(1, 123_456_789));
            calls.service.write(() -> wallet.used = Instant.ofEpochSecond(9));
            wallet.balance.cents = 30;
        });
    }

    @Test
    void aReadOnlyAssociationIsNoConflictAndIsReloaded() {
        check("Done", 0, calls -> {
            Card card = new Card();
            card.id = 2;
            card.owner = 1L;
            calls.service.write(() -> calls.entities.persist(card));
            calls.service.write(() -> card.spent++);
            assertThat(calls.entities.find(Card.class, 2L).ownerWallet).isNotNull();
        });
    }

    @Test
    void aClearedSessionKeepsTheChangesOfEarlierCalls() {
        check("Done", 30, calls -> {
            calls.service.write(() -> calls.wallet().balance.cents += 30);
            calls.wallets.countUse();
        });
    }

    @Test
    void aStatementSeesTheChangesOfEarlierCalls() {
        check("Done", 121, calls -> {
            calls.service.write(() -> calls.wallet().balance.cents += 30);
            sql.update("update Wallet set cents = cents * 2");
            Wallet wallet = calls.wallet();
            wallet.balance.cents *= 2;
            calls.wallets.save(wallet);
            sql.update("update Wallet set cents = cents + 1");
        });
    }

    @Test
    void aCallReportsItsOwnConstraintViolation() {
        AtomicReference<Throwable> thrown = new AtomicReference<>();
        check("Failed", 0, calls -> thrown
                .set(catchThrowable(() -> calls.service.write(() -> calls.entities.persist(new Wallet())))));
        assertThat(thrown.get()).isInstanceOf(DataIntegrityViolationException.class);
    }

    @Test
    void oneTransactionalMethodKeepsItsSession() {
        check("Done", 30, calls -> calls.service.write(() -> {
            calls.wallet();
            calls.wallets.credit();
            assertThat(calls.wallet().balance.cents).isZero();
        }));
    }

    @Test
    void aLazyCollectionHasCurrentElements() {
        check("Done", 5, calls -> {
            Wallet wallet = calls.wallet();
            calls.wallets.cards();
            sql.update("update Card set spent = 5");
            calls.service.write(() -> wallet.balance.cents = wallet.cards.get(0).spent);
        });
    }

    @Test
    void theCollectionOfAnAssociationIsReloaded() {
        check("Done", 5, calls -> {
            Card second = new Card();
            second.id = 2;
            second.wallet = calls.wallet();
            calls.service.write(() -> calls.entities.persist(second));
            assertThat(calls.wallet().cards).hasSize(2);
            sql.update("update Card set spent = 5 where id = 2");
            calls.service.write(() -> {
                Wallet wallet = Objects.requireNonNull(calls.entities.find(Card.class, 1L).wallet);
                wallet.cards.forEach(card -> wallet.balance.cents += card.spent);
            });
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadOnlyMethodCannotChangeWhatItLoads(boolean wasLoaded) {
        check("a readOnly method has changed", 0, calls -> {
            if (wasLoaded) {
                calls.wallet();
            }
            calls.service.read(() -> calls.wallet().balance.cents += 30);
        });
    }

    @Test
    void aReadOnlyMethodMaySeeAnUnsavedChange() {
        check("Done", 31, calls -> {
            Wallet wallet = calls.wallet();
            wallet.balance.cents += 30;
            calls.service.read(calls::wallet);
            calls.service.read(() -> wallet.balance.cents++);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallSeesItsCopyInTheOriginalThatItHasLoaded(boolean isTemplate) {
        check("Done", 20, calls -> {
            sql.update("insert into Coupon (id, cents, used) values (1, 30, 0)");
            calls.coupons.findById(1L);
            Runnable redeem = () -> {
                Coupon coupon = calls.coupons.findById(1L).orElseThrow();
                calls.coupons.save(new Coupon(20));
                calls.wallet().balance.cents += coupon.cents;
            };
            if (isTemplate) {
                calls.template.executeWithoutResult(status -> redeem.run());
            } else {
                calls.service.write(redeem);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"true, has changed since an earlier call", "false, was changed and not saved"})
    void aDetachedOriginalCannotLoseAWrite(boolean isCopied, String response) {
        check(response, 0, calls -> {
            sql.update("insert into Coupon (id, cents, used) values (1, 30, 0)");
            Coupon coupon = calls.coupons.findById(1L).orElseThrow();
            calls.coupons.save(new Coupon(20));
            Coupon changed = isCopied ? new Coupon(coupon.cents) : coupon;
            changed.used++;
            if (isCopied) {
                calls.coupons.save(changed);
            }
        });
    }

    @Test
    void anObservedTemplateIsFlushedInEachIteration() {
        check("Done", 60, calls -> {
            new ObservedTemplates().postProcessAfterInitialization(calls.template, "template");
            List.of(0, 30).forEach(stored -> calls.template.executeWithoutResult(status -> {
                assertThat(sql.queryForObject("select cents from Wallet", Integer.class)).isEqualTo(stored);
                calls.wallet().balance.cents += 30;
            }));
        });
    }

    @Test
    void aTemplateIsNotFlushedWhileItRuns() {
        check("Done", 30, calls -> calls.template.executeWithoutResult(status -> {
            calls.wallet().balance.cents += 30;
            calls.coupons.save(new Coupon(5));
            assertThat(sql.queryForObject("select cents from Wallet", Integer.class)).isZero();
        }));
    }

    @Test
    void anAssociationFollowsTheCopyThatWasSaved() {
        check("Done", 0, calls -> {
            sql.update("insert into Coupon (id, cents, used) values (1, 30, 0)");
            sql.update("update Card set coupon_id = 1");
            calls.wallets.cards();
            calls.coupons.save(new Coupon(20));
            calls.service.write(() -> {
                Coupon coupon = Objects.requireNonNull(calls.wallets.cards().get(0).coupon);
                coupon.used = coupon.cents;
            });
            assertThat(sql.queryForObject("select used from Coupon", Integer.class)).isEqualTo(20);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void savingACopyKeepsTheFinalFieldsOfTheOriginal(boolean isInService) {
        check("Done", 30, calls -> {
            sql.update("insert into Coupon (id, cents, used) values (1, 30, 0)");
            Coupon coupon = calls.coupons.findById(1L).orElseThrow();
            if (isInService) {
                calls.service
                        .write(() -> calls.coupons.save(new Coupon(0)));
            } else {
                calls.coupons.save(new Coupon(0));
            }
            calls.wallet().balance.cents += coupon.cents;
            assertThat(sql.queryForObject("select cents from Coupon", Integer.class)).isZero();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theReadOnlyHintOfAnEarlierCallHidesNoChange(boolean isSaved) {
        check("Done", 30, calls -> {
            Wallet wallet = calls.wallets.readOnly();
            if (isSaved) {
                wallet.balance.cents += 30;
                calls.wallets.save(wallet);
            } else {
                calls.service.write(() -> calls.wallet().balance.cents += 30);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"view", "hint", "row", "projection", "window", "stream", "fragment", "entity manager"})
    void everyKindOfQuerySeesAnEarlierWrite(String kind) {
        check("Done", 30, calls -> {
            Supplier<Integer> query = () -> switch (kind) {
                case "view" -> calls.entities.find(Balance.class, 1L).cents;
                case "fragment" -> calls.wallets.funds();
                case "hint" -> calls.wallets.readOnly().balance.cents;
                case "row" -> calls.wallets.row().wallet().balance.cents;
                case "projection" -> calls.wallets.findSummaryById(1).getCents();
                case "window" ->
                    calls.wallets.findFirst5ByOrderById(ScrollPosition.offset()).getContent().get(0).balance.cents;
                case "stream" -> {
                    try (Stream<Wallet> all = calls.wallets.stream()) {
                        yield all.mapToInt(wallet -> wallet.balance.cents).sum();
                    }
                }
                default -> calls.entities.createQuery("from Wallet", Wallet.class).getSingleResult().balance.cents;
            };
            assertThat(calls.service.read(query)).isZero();
            calls.wallets.credit();
            assertThat(calls.service.read(query)).isEqualTo(30);
        });
    }

    @Test
    void aCallbackComputesItsFieldAgain() {
        check("Done", 0, calls -> {
            sql.update("insert into Coupon (id, cents, used) values (1, 30, 0)");
            calls.coupons.findById(1L);
            sql.update("update Coupon set cents = 5");
            assertThat(calls.coupons.findById(1L).orElseThrow().doubled).isEqualTo(10);
            calls.service.write(() -> calls.coupons.findById(1L).orElseThrow().used++);
            assertThat(calls.coupons.findById(1L).orElseThrow().doubled).isEqualTo(8);
        });
    }

    @Test
    void aCollectionIsReloadedDespiteANewVersionOrAnUnrelatedChange() {
        check("Done", 30, calls -> {
            assertThat(calls.entities.find(Card.class, 1L).limits).isEmpty();
            assertThat(calls.wallet().notes).isEmpty();
            sql.update("insert into Wallet_notes values (1, 'paid')");
            sql.update("insert into Card_limits (Card_id, limits) values (1, 7)");
            sql.update("update Card set version = 3");
            calls.service.write(() -> {
                calls.entities.persist(new Coupon(5));
                assertThat(calls.entities.find(Card.class, 1L).limits).containsExactly(7);
                assertThat(calls.wallet().notes).containsExactly("paid");
                calls.wallet().balance.cents = 30;
            });
        });
    }

    @Test
    void aStaleCollectionOfAChangedEntityFails() {
        check("has changed since an earlier call", 0, calls -> {
            Wallet wallet = calls.wallet();
            assertThat(wallet.notes).isEmpty();
            sql.update("insert into Wallet_notes values (1, 'paid')");
            wallet.balance.cents = 30;
            calls.wallet();
        });
    }

    @ParameterizedTest
    @CsvSource({"true, native", "false, native", "true, other", "false, parent"})
    void aLockOutsideARepositoryRevealsAConcurrentChange(boolean isTemplate, String lock) {
        check("Done", 35, calls -> {
            calls.wallet();
            Runnable debit = () -> {
                Card card = calls.entities.find(Card.class, 1L);
                concurrently("update Wallet set cents = 5");
                Wallet wallet = switch (lock) {
                    case "native" -> (Wallet) calls.entities
                            .createNativeQuery("select * from Wallet for update", Wallet.class).getSingleResult();
                    case "parent" -> {
                        calls.entities.lock(card, LockModeType.PESSIMISTIC_WRITE);
                        yield Objects.requireNonNull(card.wallet);
                    }
                    default -> {
                        sql.queryForList("select * from Coupon for update");
                        yield calls.entities.createQuery("from Wallet", Wallet.class).getSingleResult();
                    }
                };
                wallet.balance.cents += 30;
            };
            if (isTemplate) {
                calls.template.executeWithoutResult(status -> debit.run());
            } else {
                calls.service.write(debit);
            }
        });
    }

    @Test
    void aStatementSeesTheChangesOfATemplate() {
        check("Done", 60, calls -> {
            calls.template.executeWithoutResult(status -> calls.wallet().balance.cents += 30);
            sql.update("update Wallet set cents = cents * 2");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListenerSeesAnEarlierUpdateQuery(boolean isAfterCommit) {
        AtomicInteger seen = new AtomicInteger();
        check("Done", isAfterCommit ? 30 : 31, calls -> {
            calls.wallet();
            calls.wallets.credit();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean isReadOnly) {
                    if (!isAfterCommit) {
                        seen.set(calls.wallet().balance.cents++);
                    }
                }

                @Override
                public void afterCompletion(int status) {
                    if (isAfterCommit) {
                        seen.set(calls.wallet().balance.cents);
                    }
                }
            });
        });
        assertThat(seen).hasValue(30);
    }

    @Test
    void aReloadKeepsExactValuesAndTheOrderOfAList() {
        check("Done", 125, calls -> {
            Wallet wallet = calls.wallet();
            calls.service.write(calls.wallets::addCard);
            Collections.reverse(wallet.cards);
            wallet.rate = new BigDecimal("0.125");
            calls.wallets.save(wallet);
            calls.service.write(calls.wallets::addCard);

            calls.service.read(calls::wallet);

            assertThat(wallet.cards).extracting(card -> card.id).containsExactly(2L, 1L, 3L);
            wallet.balance.cents = wallet.rate.movePointRight(3).intValue();
        });
    }

    @Test
    void anElementThatAReloadHasAddedCannotBeCountedTwice() {
        check("had already loaded", new Amount().cents, calls -> {
            Wallet wallet = calls.wallet();
            assertThat(wallet.cards).hasSize(1);
            List<Card> added = new ArrayList<>();
            calls.service.write(() -> added.addAll(calls.wallets.addCard()));
            calls.service.read(calls::wallet);

            wallet.cards.addAll(added);
            wallet.balance.cents = wallet.cards.size();
        });
    }

    @Test
    void aCallDoesNotInsertWhatTheOperationIsStillBuilding() {
        check("Done", 0, calls -> {
            Card card = new Card();
            card.wallet = calls.wallet();
            card.id = 2;
            card.wallet.cards.add(card);

            calls.service.write(() -> sql.queryForList("select 1"));
            card.id = 3;
            calls.entities.flush();

            assertThat(sql.queryForList("select id from Card order by id", Long.class)).containsExactly(1L, 3L);
        });
    }

    @Test
    void aStatementDoesNotMissTheWritesOfACallThatCouldNotBeFlushed() {
        check("would miss the changes", 0, calls -> {
            Card card = new Card();
            card.id = 2;
            calls.wallet().cards.add(card);

            calls.coupons.save(new Coupon(5));
            sql.update("update Wallet set cents = (select count(*) from Coupon)");
        });
    }

    @Test
    void aListenerCompletesTheEntitiesOfTheLastCallBeforeTheirFlush() {
        check("Done", 0, calls -> calls.service.write(() -> {
            Card card = new Card();
            card.id = 2;
            calls.wallet().cards.add(card);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean isReadOnly) {
                    assertThat(sql.queryForList("select id from Card", Long.class)).containsExactly(1L);
                }
            });
        }));
    }
}

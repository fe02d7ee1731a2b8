package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.spring.EntitiesBetweenCallsTest.Advice;
import io.holdfast.spring.OperationFlushesTest.Bonus;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** The commit of a transactional caller stores the same entities as that of plain Spring. */
class CallerCommitFlushTest extends JpaApplication {
    @Entity(name = "Hamper")
    static class Hamper {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        public long id;
        public String status = "new";
        @ElementCollection
        public List<String> items = new ArrayList<>(List.of("tea"));
    }

    private final JdbcTemplate sql = new JdbcTemplate(pool);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anExecutionListenerDoesNotRepeatEntityCallbacks(boolean runsBeforeCommit) {
        applicationOn(Banks.database(), Bonus.class).withUserConfiguration(Advice.class).withBean(Shop.class)
                .withBean(Banks.Bank.class).run(context -> {
                    sql.update("insert into Bonus (id, points, sold, secret, remark) values (1, 0, 0, '', '')");
                    context.getBean(JpaTransactionManager.class)
                            .addListener(runsBeforeCommit ? new TransactionExecutionListener() {
                                @Override
                                public void beforeCommit(TransactionExecution transaction) {
                                    // It could change an entity.
                                }
                            } : new TransactionExecutionListener() {
                            });

                    context.getBean(Shop.class).order(() -> {
                        context.getBean(Banks.Money.class).hold(1);
                        entities(context).find(Bonus.class, 1L).sold++;
                    });

                    assertThat(sql.queryForObject("select points from Bonus", Integer.class)).isEqualTo(10);
                });
    }

    @Test
    void theCollectionOfANewEntityCanChangeAfterALocalTry() {
        applicationOn(Banks.database(), Hamper.class).withUserConfiguration(Advice.class).withBean(Shop.class)
                .withBean(Banks.Bank.class).run(context -> {
                    context.getBean(Shop.class).order(() -> {
                        Hamper hamper = new Hamper();
                        entities(context).persist(hamper);
                        context.getBean(Banks.Money.class).hold(1);
                        hamper.items.add("jam");
                    });

                    assertThat(sql.queryForList("select items from Hamper_items", String.class))
                            .containsExactlyInAnyOrder("tea", "jam");
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEntityThatWasDetachedEarlyCannotEraseALaterWrite(boolean clears) {
        applicationOn(Banks.database(), Hamper.class).withUserConfiguration(Advice.class).withBean(Shop.class)
                .withBean(Banks.Bank.class).run(context -> {
                    Hamper hamper = new Hamper();
                    hamper.items.clear();
                    context.getBean(Shop.class).order(() -> {
                        entities(context).persist(hamper);
                        if (clears) {
                            entities(context).clear();
                        } else {
                            entities(context).detach(hamper);
                        }
                        context.getBean(Banks.Money.class).hold(1);
                    });
                    sql.update("update Hamper set status = 'paid'");

                    assertThatThrownBy(
                            () -> transaction(context).executeWithoutResult(status -> entities(context).merge(hamper)))
                            .hasMessageContaining("differs from its row");
                });
    }

    static class Packing extends Banks.Bank {
        private final EntityManager entities;

        Packing(DataSource db, EntityManagerFactory factory) {
            super(db);
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @Override
        public void hold(int amount) {
            int items = entities.find(Hamper.class, 1L).items.size();
            entities.find(Voucher.class, 1L, LockModeType.PESSIMISTIC_WRITE).amount.cents += items * amount;
        }
    }

    @Test
    void aTryThatLocksCanReadTheCollectionOfANewEntity() {
        applicationOn(Banks.database(), Hamper.class, Voucher.class).withUserConfiguration(Advice.class)
                .withBean(Shop.class).withBean(Packing.class).run(context -> {
                    transaction(context).executeWithoutResult(status -> entities(context).persist(new Voucher()));
                    context.getBean(Shop.class).order(() -> {
                        entities(context).persist(new Hamper());
                        context.getBean(Banks.Money.class).hold(3);
                    });

                    assertThat(sql.queryForObject("select cents from Voucher", Integer.class)).isEqualTo(3);
                });
    }

    @Test
    void aCallerCanRepeatItsUpdateQueryOnTheEntity() {
        applicationOn(Banks.database(), Hamper.class).withUserConfiguration(Advice.class).withBean(Shop.class)
                .withBean(Banks.Bank.class).run(context -> {
                    context.getBean(Shop.class).order(() -> {
                        Hamper hamper = new Hamper();
                        entities(context).persist(hamper);
                        context.getBean(Banks.Money.class).hold(1);
                        sql.update("update Hamper set status = 'paid'");
                        hamper.status = "paid";
                    });

                    assertThat(sql.queryForObject("select status from Hamper", String.class)).isEqualTo("paid");
                });
    }
}

package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.spring.TransactionalCallerTest.Shop;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Version;
import java.util.Collection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The refresh after a global transaction keeps the optimistic locks of a request. */
class VersionedEntitiesInViewTest extends JpaApplication {

    @Entity(name = "Credit")
    static class Credit {
        @Id
        public long id = 1;
        public int free = 100;
        public int spent;
        public String note = "";
        @Version
        public int version;
    }

    static class Credits implements Banks.Money {
        private final EntityManager entities;

        Credits(EntityManagerFactory factory) {
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        private Credit locked() {
            return entities.find(Credit.class, 1L, LockModeType.PESSIMISTIC_WRITE);
        }

        @Override
        public void hold(int amount) {
            if (amount > 0) {
                locked().free -= amount;
            }
        }

        @Override
        public void take(int amount) {
            locked().spent += amount;
        }

        @Override
        public void release(int amount) {
            locked().free += amount;
        }
    }

    private interface Request {
        void run(ApplicationContext context, Credit loaded) throws Exception;
    }

    private void inView(Request request) {
        application(Credit.class).withPropertyValues("holdfast.wait=30s").withBean(Credits.class).withBean(Shop.class)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .run(context -> {
                    transaction(context).executeWithoutResult(status -> entities(context).persist(new Credit()));
                    EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                    try (EntityManager session = factory.createEntityManager()) {
                        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(session));
                        request.run(context, session.find(Credit.class, 1L));
                    }
                });
    }

    private static void order(ApplicationContext context, boolean isTransactional) throws Exception {
        Shop shop = context.getBean(Shop.class);
        if (isTransactional) {
            shop.order(() -> context.getBean(Banks.Money.class).hold(10));
        } else {
            shop.global(() -> context.getBean(Banks.Money.class).hold(10));
        }
    }

    private Collection<Object> row() {
        return new JdbcTemplate(pool.getDataSource()).queryForMap("select free, spent, note from Credit").values();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itsConfirmIsAConflictForTheRequest(boolean isTransactional) {
        inView((context, credit) -> {
            order(context, isTransactional);
            if (isTransactional) {
                transaction(context).executeWithoutResult(status -> entities(context).refresh(credit));
            }
            order(context, isTransactional);
            assertThatThrownBy(() -> transaction(context).executeWithoutResult(status -> credit.spent = 0))
                    .isInstanceOf(OptimisticLockingFailureException.class);

            assertThat(row()).containsExactly(80, 20, "");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theUpdateOfAnotherRequestIsAConflict(boolean isTransactional) {
        inView((context, credit) -> {
            new JdbcTemplate(pool.getDataSource()).update("update Credit set note = 'void', version = version + 1");
            if (isTransactional) {
                context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(0));
            } else {
                order(context, false);
            }

            assertThat(credit.note).isEmpty();
            assertThatThrownBy(() -> transaction(context).executeWithoutResult(status -> credit.note = "paid"))
                    .isInstanceOf(OptimisticLockingFailureException.class);
            assertThat(row()).contains("void");
        });
    }
}

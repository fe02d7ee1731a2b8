package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.spring.TransactionalCallerTest.Shop;
import jakarta.persistence.EntityManagerFactory;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.TimeZone;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.data.jpa.repository.support.JpaRepositoryFactory;
import org.springframework.data.repository.Repository;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** A Confirm can depend on a thread-local through a repository fragment, after logging it, or through a value of the JDK. */
class IndirectThreadLocalsTest extends JpaApplication {
    private static final ThreadLocal<TimeZone> ZONE = ThreadLocal.withInitial(() -> TimeZone.getTimeZone("UTC"));
    private static final ThreadLocal<Clock> CLOCK = ThreadLocal.withInitial(Clock::systemUTC);

    interface Fees {
        int fee();
    }

    static class FeesByZone implements Fees {
        @Override
        public int fee() {
            return ZONE.get().getRawOffset();
        }
    }

    interface Vouchers extends Repository<Voucher, Long>, Fees {}

    static class ByFragment extends Banks.Bank {
        private final Vouchers vouchers;

        ByFragment(DataSource db, EntityManagerFactory entities) {
            super(db);
            vouchers = new JpaRepositoryFactory(SharedEntityManagerCreator.createSharedEntityManager(entities))
                    .getRepository(Vouchers.class, new FeesByZone());
        }

        @Override
        public void take(int amount) {
            super.take(amount + vouchers.fee());
        }
    }

    static class AfterLogging extends Banks.Bank {
        AfterLogging(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            long now = CLOCK.get().millis();
            LoggerFactory.getLogger(AfterLogging.class).debug("Confirm at {}", now);
            super.take(now == 0 ? 0 : amount);
        }
    }

    @AfterEach
    void clear() {
        ZONE.remove();
        CLOCK.remove();
    }

    @ParameterizedTest
    @ValueSource(classes = {ByFragment.class, AfterLogging.class})
    void theCallIsRefusedOnceTheValueDiffersFromItsDefault(Class<?> participant) {
        applicationOn(Banks.database(), Voucher.class).withBean(participant).run(context -> {
            Banks.hold(context, 1).get();
            ZONE.set(TimeZone.getTimeZone("Asia/Tokyo"));
            CLOCK.set(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));

            assertThatThrownBy(() -> Banks.hold(context, 1).get()).hasMessageContaining("depends on a thread-local");
        });
    }

    enum Tariff {
        LOCAL {
            @Override
            int fee() {
                return ZONE.get().getRawOffset();
            }
        };

        abstract int fee();
    }

    static class ByEnum extends Banks.Bank {
        ByEnum(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(amount + Tariff.valueOf("LOCAL").fee());
        }
    }

    static class ByStaticLambda extends Banks.Bank {
        private static final List<Fees> FEES = List.of(() -> ZONE.get().getRawOffset());

        ByStaticLambda(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(amount + FEES.get(0).fee());
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Priced {
        Class<? extends Fees> by();
    }

    record Price(@Priced(by = FeesByZone.class) int amount) {}

    static class ByAnnotation extends Banks.Bank {
        ByAnnotation(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(new Price(amount).amount());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {ByEnum.class, ByStaticLambda.class, ByAnnotation.class})
    void aStrategyThatIsNoBeanCounts(Class<?> participant) {
        Banks.with(Shop.class, participant).run(context -> {
            ZONE.set(TimeZone.getTimeZone("Asia/Tokyo"));

            assertThatThrownBy(() -> Banks.hold(context, 1).get()).hasMessageContaining("depends on a thread-local");
            assertThatThrownBy(() -> HallApplication.order(context, 1))
                    .hasMessageContaining("depends on a thread-local");
        });
    }
}

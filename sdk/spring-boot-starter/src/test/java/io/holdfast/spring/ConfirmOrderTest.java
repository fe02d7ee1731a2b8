package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** The Confirms of a transactional caller on one database keep the order of its calls. */
class ConfirmOrderTest {
    private static final List<Integer> CONFIRMED = new CopyOnWriteArrayList<>();

    static class Lines extends Banks.Bank {
        private final AtomicBoolean hasFailed = new AtomicBoolean();

        Lines(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            if (amount == 2 && !hasFailed.getAndSet(true)) {
                throw new IllegalStateException("a temporary failure");
            }
            CONFIRMED.add(amount);
        }
    }

    @Branch("invoices")
    interface Invoices {
        @Try
        void draft(int number);

        @Confirm
        void issue(int number);

        @Cancel
        void discard(int number);
    }

    static class Billing implements Invoices {
        @Override
        public void draft(int number) {
            // Nothing is reserved.
        }

        @Override
        public void issue(int number) {
            CONFIRMED.add(number);
        }

        @Override
        public void discard(int number) {
            // Nothing is reserved.
        }
    }

    @Test
    void acrossParticipantsAndAfterAFailure() {
        Banks.with(Shop.class, Lines.class, Billing.class).withPropertyValues("holdfast.branches.invoices.fence=local")
                .run(context -> {
                    context.getBean(Shop.class).order(() -> {
                        List.of(1, 2, 3).forEach(context.getBean(Banks.Money.class)::hold);
                        context.getBean(Invoices.class).draft(4);
                    });

                    Eventually.holds("all Confirms", () -> CONFIRMED.size() == 4);
                    assertThat(CONFIRMED).containsExactly(1, 2, 3, 4);
                });
    }
}

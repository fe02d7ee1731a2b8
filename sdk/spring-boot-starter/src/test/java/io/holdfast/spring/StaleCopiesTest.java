package io.holdfast.spring;

import static io.holdfast.client.Workflow.step;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.support.GenericApplicationContext;

/** A step must not save a copy of an entity that an earlier step has changed. */
class StaleCopiesTest extends JpaApplication {

    @Entity(name = "Bill")
    static class Bill {
        @Id
        public long id = 1;
        public int paid;
        public String status = "new";

        Bill withPaid(int amount) {
            return copy(amount, status);
        }

        Bill withStatus(String next) {
            return copy(paid, next);
        }

        private static Bill copy(int paid, String status) {
            Bill copy = new Bill();
            copy.paid = paid;
            copy.status = status;
            return copy;
        }
    }

    enum Source {
        BETWEEN_STEPS, FIRST_RESULT, LATEST_RESULT, SAME_STEP
    }

    record Payer(EntityManager entities, Source source) implements Banks.Payment {
        @Override
        public void pay(int amount) {
            Bill first = source == Source.BETWEEN_STEPS ? load() : step("load", Bill.class, this::load);
            Bill latest = step("pay", Bill.class, () -> entities.merge(first.withPaid(amount)));
            if (source == Source.SAME_STEP) {
                step("reset", () -> entities.merge(load().withPaid(0)));
            } else {
                Bill original = source == Source.LATEST_RESULT ? latest : first;
                step("close", () -> save(original.withStatus("closed")));
            }
        }

        private Bill load() {
            return entities.find(Bill.class, 1L);
        }

        private void save(Bill invoice) {
            entities.merge(invoice);
        }

        @Override
        public void refund(int amount) {
            // The test looks at the action only.
        }
    }

    @ParameterizedTest
    @CsvSource({"BETWEEN_STEPS, P17, 0", "FIRST_RESULT, P17, 30", "LATEST_RESULT, Done, 30", "SAME_STEP, Done, 0"})
    void onlyACurrentCopyIsSaved(Source source, String response, int paid) {
        application(Bill.class).withPropertyValues("holdfast.branches.payment.fence=steps")
                .withInitializer(context -> ((GenericApplicationContext) context).registerBean(Payer.class,
                        () -> new Payer(entities(context), source)))
                .run(context -> {
                    transaction(context).executeWithoutResult(status -> entities(context).persist(new Bill()));
                    assertThat(Banks.deliverPayment(context, 30)).asString().contains(response);
                    assertThat(entities(context).find(Bill.class, 1L).paid).isEqualTo(paid);
                });
    }
}

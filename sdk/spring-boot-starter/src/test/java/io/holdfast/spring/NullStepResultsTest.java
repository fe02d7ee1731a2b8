package io.holdfast.spring;

import static io.holdfast.client.Workflow.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class NullStepResultsTest {

    /** Kotlin checks the parameter of a lambda in the same way. */
    static class Checkout extends Banks.Till {

        Checkout(DataSource db) {
            super(db);
        }

        @Override
        @SuppressWarnings("NullAway")
        public void pay(int amount) {
            step("coupon", String.class, () -> null, coupon -> Objects.requireNonNull(coupon));
        }
    }

    @Test
    void anUndoThatDoesNotAcceptNullNamesItsStep() {
        Banks.withWorkflow(Banks.database()).withBean(Checkout.class).run(context -> {
            Banks.deliverPayment(context, 30);
            assertThat(Banks.deliver(context, Operation.COMPENSATE, 30).toString())
                    .contains("step \"coupon\" has returned null, which its undo does not accept");
        });
    }
}

package io.holdfast.spring;

import static io.holdfast.client.Workflow.step;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** An action that is called like a method has no effect, so code that catches the refusal must not succeed. */
class DirectCallsTest {

    static class Forwarder extends Banks.Till {
        private final Holdfast holdfast;

        Forwarder(DataSource db, Holdfast holdfast) {
            super(db);
            this.holdfast = holdfast;
        }

        @Override
        public void pay(int amount) {
            step("pay", () -> {
                Banks.move(db, "free", "spent", amount);
                assertThatThrownBy(() -> holdfast.branch(MessagesTest.Mail.class).send("paid"))
                        .isInstanceOf(IllegalStateException.class);
            });
        }
    }

    @Test
    void aStepFails() {
        Banks.withWorkflow(Banks.database()).withBean(Forwarder.class).run(context -> {
            assertThat(Banks.deliverPayment(context, 30)).asString().contains("is a Saga action");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    @Test
    void aBodyIsCancelled() {
        Banks.with(Banks.Bank.class).run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            assertThat(holdfast.tcc().run(() -> {
                context.getBean(Banks.Money.class).hold(30);
                assertThatThrownBy(() -> holdfast.branch(Banks.Payment.class).pay(30))
                        .isInstanceOf(IllegalStateException.class);
            })).isInstanceOf(Outcome.Cancelled.class);
        });
    }
}

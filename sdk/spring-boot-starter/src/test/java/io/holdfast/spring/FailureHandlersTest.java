package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** Code that handles a cancel may save an entity, and must not read its row before the Cancel has changed it. */
class FailureHandlersTest {

    static class SlowCancel extends Banks.Bank {
        private final AtomicBoolean hasWaited = new AtomicBoolean();

        SlowCancel(DataSource db) {
            super(db);
        }

        @Override
        public void release(int amount) {
            if (!hasWaited.getAndSet(true)) {
                throw new OngoingException(Duration.ofMillis(200));
            }
            super.release(amount);
        }
    }

    @Test
    void theCallerGetsItsOutcomeAfterTheCancel() {
        Banks.with(SlowCancel.class).run(context -> {
            Outcome<Void> outcome = context.getBean(Holdfast.class).tcc().run(() -> {
                context.getBean(Banks.Money.class).hold(30);
                throw new RejectedException("sold out");
            });
            assertThat(outcome).isInstanceOf(Outcome.Cancelled.class);
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }
}

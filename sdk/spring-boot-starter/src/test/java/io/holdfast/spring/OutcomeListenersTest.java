package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.OnOutcome;
import io.holdfast.client.OutcomeEvent;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.annotation.Transactional;

class OutcomeListenersTest {

    /** Fails once, after its write. */
    static class Tips {
        private final DataSource db;
        private final AtomicInteger calls = new AtomicInteger();

        Tips(DataSource db) {
            this.db = db;
        }

        @OnOutcome("tips")
        @Transactional
        void ended(OutcomeEvent event) {
            Banks.move(db, "free", "spent", event.isConfirmed() ? Integer.parseInt(event.key()) : 0);
            if (calls.incrementAndGet() == 1) {
                throw new IllegalStateException("interrupted");
            }
        }
    }

    static class WrongParameter {
        @OnOutcome("tips")
        void ended(String key) {
            // Never called.
        }
    }

    @Test
    void listenerTakesEffectOnce() {
        Banks.with(Banks.Bank.class, Tips.class).run(context -> {
            Banks.Money money = context.getBean(Banks.Money.class);

            context.getBean(Holdfast.class).tcc().and(money::hold, 25).onOutcome("tips", "5").run().get();

            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }

    @Test
    void wrongSignatureFailsTheStartup() {
        Banks.with(WrongParameter.class).run(context -> assertThat(context).getFailure()
                .hasStackTraceContaining("WrongParameter.ended cannot be an outcome listener"));
    }
}

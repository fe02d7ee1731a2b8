package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.spring.MessagesTest.Mail;
import io.holdfast.spring.MessagesTest.Post;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.transaction.support.TransactionTemplate;

/** Under the fence intent, a retry by the application derives the same gids as a redelivery. */
class RetriesInOperationsTest {

    private final List<String> gids = new ArrayList<>();

    @EnableRetry(proxyTargetClass = true)
    static class Retries {}

    static class RetryingTill extends Banks.Till {
        private final Holdfast holdfast;
        private final List<String> gids;

        RetryingTill(DataSource db, Holdfast holdfast, List<String> gids) {
            super(db);
            this.holdfast = holdfast;
            this.gids = gids;
        }

        @Override
        @Retryable(backoff = @Backoff(delay = 1))
        public void pay(int amount) {
            gids.add(holdfast.saga().then(holdfast.branch(Mail.class)::send, "paid").start());
            if (gids.size() == 1) {
                throw new IllegalStateException("the partner is unavailable");
            }
        }
    }

    /** Its first transaction is rolled back, and its first delivery fails. */
    static class SendingTill extends Banks.Till {
        private final Runnable send;
        private final TransactionTemplate transaction;
        private final List<String> gids;

        SendingTill(DataSource db, Holdfast holdfast, Messages messages, TransactionTemplate transaction,
                List<String> gids) {
            super(db);
            this.send = () -> gids.add(messages.then(holdfast.branch(Mail.class)::send, "paid").send());
            this.transaction = transaction;
            this.gids = gids;
        }

        @Override
        public void pay(int amount) {
            if (gids.isEmpty()) {
                transaction.executeWithoutResult(status -> {
                    send.run();
                    status.setRollbackOnly();
                });
            }
            transaction.executeWithoutResult(status -> send.run());
            if (gids.size() == 2) {
                throw new IllegalStateException("the partner is unavailable");
            }
        }
    }

    private ApplicationContextRunner application(Class<?> participant) {
        return Banks.with(Retries.class, Post.class, participant).withBean("gids", List.class, () -> gids)
                .withPropertyValues("holdfast.branches.payment.fence=intent");
    }

    @Test
    void adviceDoesNotRepeatASaga() {
        application(RetryingTill.class).run(context -> {
            assertThat(Banks.deliverPayment(context, 30)).isInstanceOf(Answer.Done.class);
            assertThat(gids).hasSize(2).containsOnly(gids.get(0));
        });
    }

    @Test
    void aMessageThatWasRolledBackTakesNoPosition() {
        application(SendingTill.class).run(context -> {
            assertThat(Banks.pay(context, 30).get()).isNull();
            assertThat(gids).hasSize(3);
            assertThat(gids.get(2)).isEqualTo(gids.get(1));
        });
    }
}

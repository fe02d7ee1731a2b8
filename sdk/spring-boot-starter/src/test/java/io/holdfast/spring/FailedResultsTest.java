package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** A Try that reports a failure in its result is rolled back, so that no Cancel releases its amount. */
class FailedResultsTest {

    record Response(boolean success) {}

    @Branch("flagged")
    interface Flagged {

        @Try
        Response hold(int amount);

        @Confirm
        void take(Response response);

        @Cancel
        void release(int amount);
    }

    @Branch("counted")
    interface Counted {

        @Try
        int hold(int amount);

        @Confirm
        void take(int rows);

        @Cancel
        void release(int amount);
    }

    private static int holdIfFree(DataSource db, int amount) {
        return new JdbcTemplate(db).update("update account set free = free - ?, held = held + ? where free >= ?",
                amount, amount, amount);
    }

    record Flagging(DataSource db) implements Flagged {

        @Override
        public Response hold(int amount) {
            return new Response(holdIfFree(db, amount) > 0);
        }

        @Override
        public void take(Response response) {
            // The amount stays reserved.
        }

        @Override
        public void release(int amount) {
            Banks.move(db, "held", "free", amount);
        }
    }

    record Counting(DataSource db) implements Counted {

        @Override
        public int hold(int amount) {
            int rows = holdIfFree(db, amount);
            if (Banks.account(db).startsWith("-")) {
                throw new IllegalStateException("overdrawn");
            }
            return rows;
        }

        @Override
        public void take(int rows) {
            // The amount stays reserved.
        }

        @Override
        public void release(int amount) {
            Banks.move(db, "held", "free", amount);
        }
    }

    @Test
    void onlyASuccessfulResultIsAccepted() {
        Banks.with(Shop.class, Flagging.class, Counting.class).run(context -> {
            Shop shop = context.getBean(Shop.class);

            assertThatThrownBy(() -> shop.global(() -> context.getBean(Flagged.class).hold(200)))
                    .hasMessageContaining("success is false");
            assertThatThrownBy(() -> shop.global(() -> context.getBean(Counted.class).hold(200)))
                    .hasMessageContaining("the update count 0");
            shop.global(() -> {
                context.getBean(Flagged.class).hold(10);
                context.getBean(Counted.class).hold(20);
            });

            assertThat(Banks.account(context)).isEqualTo("70/30/0");
        });
    }

    @Test
    void theCheckCanBeDisabled() {
        Banks.with(Shop.class, Counting.class).withPropertyValues("holdfast.checks=P20,T17")
                .run(context -> context.getBean(Shop.class)
                        .global(() -> assertThat(context.getBean(Counted.class).hold(200)).isZero()));
    }
}

package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.spring.TransactionalCallerTest.Shop;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;

/** The coordinator calls a Confirm without the thread-locals of the caller. */
class CallerThreadLocalsTest {

    private static final ThreadLocal<String> SITE = new ThreadLocal<>();

    static class Reading extends Banks.Bank {
        Reading(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(SITE.get() == null ? 0 : amount);
        }
    }

    static class Setting extends Reading {
        Setting(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            SITE.set("eu");
            try {
                super.take(amount);
            } finally {
                SITE.remove();
            }
        }
    }

    @AfterEach
    void clear() {
        SITE.remove();
    }

    private static void order(ApplicationContext context) throws Exception {
        SITE.set("eu");
        context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(30));
    }

    @Test
    void aValueThatTheConfirmWouldLackIsRefused() {
        Banks.with(Shop.class, Reading.class).run(context -> {
            assertThatThrownBy(() -> order(context)).hasMessageContaining("CallerThreadLocalsTest.SITE");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    @Test
    void aConfirmCanSetItItself() {
        Banks.with(Shop.class, Setting.class).run(context -> {
            order(context);
            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }

    @Test
    void theCheckCanBeDisabled() {
        Banks.with(Shop.class, Reading.class).withPropertyValues("holdfast.branches.money.thread-locals=ignore")
                .run(context -> {
                    order(context);
                    assertThat(Banks.account(context)).isEqualTo("70/30/0");
                });
    }
}

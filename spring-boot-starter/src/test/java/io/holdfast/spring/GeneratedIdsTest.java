package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.mybatisplus.annotation.TableId;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;

/** Phase 2 never gets an entity without the id that its Try has generated. */
class GeneratedIdsTest {

    static class Order {
        @TableId
        public @Nullable Long id;
    }

    @Branch("orders")
    interface Orders {
        @Try
        void create(Order order);

        @Confirm
        void pay(Order order);

        @Cancel
        void delete(Order order);
    }

    record Shop(DataSource db) implements Orders {
        @Override
        public void create(Order order) {
            order.id = 7L;
            Banks.move(db, "free", "held", 30);
        }

        @Override
        public void pay(Order order) {
            Banks.move(db, "held", "spent", 30);
        }

        @Override
        public void delete(Order order) {
            Banks.move(db, "held", "free", 30);
        }
    }

    private static Outcome<Void> create(ApplicationContext context, @Nullable Long id) {
        Order order = new Order();
        order.id = id;
        return context.getBean(Holdfast.class).tcc().and(context.getBean(Orders.class)::create, order).run();
    }

    @Test
    void aTryThatGeneratesTheIdOfItsPayloadIsRolledBack() {
        Banks.with(Shop.class).withPropertyValues("holdfast.checks=D01").run(context -> {
            assertThatThrownBy(create(context, null)::get).hasStackTraceContaining("[holdfast P14]");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
            create(context, 7L).get();
            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }

    @Test
    void theCheckCanBeSwitchedOff() {
        Banks.with(Shop.class).withPropertyValues("holdfast.checks=D01,P14").run(context -> {
            create(context, null).get();
            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }
}

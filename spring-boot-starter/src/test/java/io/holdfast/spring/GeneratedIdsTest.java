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
import java.util.List;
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

    record Cart(List<Order> orders) {}

    @Branch("orders")
    interface Orders {
        @Try
        void create(Cart cart);

        @Confirm
        void pay(Cart cart);

        @Cancel
        void delete(Cart cart);
    }

    record Shop(DataSource db) implements Orders {
        @Override
        public void create(Cart cart) {
            cart.orders().get(0).id = 7L;
            Banks.move(db, "free", "held", 30);
        }

        @Override
        public void pay(Cart cart) {
            Banks.move(db, "held", "spent", 30);
        }

        @Override
        public void delete(Cart cart) {
            Banks.move(db, "held", "free", 30);
        }
    }

    private static Outcome<Void> create(ApplicationContext context, @Nullable Long id) {
        Order order = new Order();
        order.id = id;
        return context.getBean(Holdfast.class).tcc()
                .and(context.getBean(Orders.class)::create, new Cart(List.of(order))).run();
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

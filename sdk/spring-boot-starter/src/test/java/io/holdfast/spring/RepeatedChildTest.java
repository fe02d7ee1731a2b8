package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.client.Holdfast;
import io.holdfast.fence.Fence;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
/** Without Spring, an operation can wait for a TCC inside the transaction of its fence. */
class RepeatedChildTest {

    @Branch("order")
    interface Order {
        @Action
        void place(int id);

        @Compensate
        void revoke(int id);
    }

    @Test
    void anActionWritesOnceAlthoughItsChildFailsOnce() {
        DataSource database = Banks.database();
        JdbcTemplate jdbc = new JdbcTemplate(Fence.joining(database));
        jdbc.execute("create table orders (id int)");
        AtomicInteger trys = new AtomicInteger();
        try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", "embedded"))) {
            Banks.Money money = holdfast.register(Banks.Money.class, new Banks.Bank(database) {
                @Override
                public void hold(int amount) {
                    if (trys.incrementAndGet() == 1) {
                        throw new IllegalStateException("unavailable");
                    }
                }
            }, Fence.none());
            Order order = holdfast.register(Order.class, new Order() {
                @Override
                public void place(int id) {
                    jdbc.update("insert into orders values (?)", id);
                    holdfast.tcc().then(money::hold, 1).run().get();
                }

                @Override
                public void revoke(int id) {
                    jdbc.update("delete from orders");
                }
            }, Fence.local(database));

            holdfast.saga().then(order::place, 1).run().get();
        }

        assertThat(trys).hasValue(2);
        assertThat(jdbc.queryForList("select id from orders", Integer.class)).containsExactly(1);
    }
}

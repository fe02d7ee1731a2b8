package example.kafka;

import io.holdfast.api.GlobalTransaction;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Places an order and pays for it atomically. */
class Checkout {
    private final JdbcTemplate db;
    private final Money money;

    Checkout(JdbcTemplate db, Money money) {
        this.db = db;
        this.money = money;
    }

    @GlobalTransaction
    @Transactional
    public void place(String id) {
        db.update("insert into orders values (?, 'placed')", id);
        money.charge(id);
    }
}

package example.kafka;

import io.holdfast.client.TransactionContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.jdbc.core.JdbcTemplate;

/** The participants. They keep one row for each payment, so an order that runs twice has two. */
final class Bank {
    private final JdbcTemplate db;
    private final Map<String, Runnable> faults = new ConcurrentHashMap<>();

    Bank(JdbcTemplate db) {
        this.db = db;
    }

    /** Runs the code in each Try or action of the order. */
    void beforePayment(String order, Runnable fault) {
        faults.put(order, fault);
    }

    List<String> payments(String order) {
        return db.queryForList("select state from payments where order_id = ?", String.class, order);
    }

    private void insert(String order, String state) {
        Optional.ofNullable(faults.get(order)).ifPresent(Runnable::run);
        db.update("insert into payments values (?, ?, ?)", TransactionContext.current().key(), order, state);
    }

    private void delete() {
        db.update("delete from payments where id = ?", TransactionContext.current().key());
    }

    record Reservations(Bank bank) implements Money {
        @Override
        public void charge(String order) {
            bank.insert(order, "held");
        }

        @Override
        public void settle(String order) {
            bank.db.update("update payments set state = 'paid' where id = ?", TransactionContext.current().key());
        }

        @Override
        public void refund(String order) {
            bank.delete();
        }
    }

    record Payments(Bank bank) implements Payment {
        @Override
        public void pay(String order) {
            bank.insert(order, "paid");
        }

        @Override
        public void refund(String order) {
            bank.delete();
        }
    }
}

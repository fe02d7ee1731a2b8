package example.dubbo;

import io.holdfast.api.RejectedException;
import io.holdfast.client.TransactionContext;
import org.apache.dubbo.config.annotation.DubboService;
import org.springframework.jdbc.core.JdbcTemplate;

/** Keeps one row for each reservation. Rejects the order "expensive". */
@DubboService
public class Ledger implements Money {
    private final JdbcTemplate db;

    Ledger(JdbcTemplate db) {
        this.db = db;
        db.execute("create table charges (id varchar(32), state varchar(9))");
    }

    @Override
    public void charge(String order) {
        if (order.equals("expensive")) {
            throw new RejectedException("NO_FUNDS", "insufficient funds");
        }
        db.update("insert into charges values (?, 'held')", TransactionContext.current().key());
    }

    @Override
    public void settle(String order) {
        db.update("update charges set state = 'paid' where id = ?", TransactionContext.current().key());
    }

    @Override
    public void refund(String order) {
        db.update("delete from charges where id = ?", TransactionContext.current().key());
    }
}

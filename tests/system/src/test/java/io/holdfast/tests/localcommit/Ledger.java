package io.holdfast.tests.localcommit;

import io.holdfast.api.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.jdbc.core.JdbcTemplate;

/** The business tables of a branch: balances, and an entry for each operation. Nothing here is idempotent. */
final class Ledger {

    static final int ACCOUNTS = 50;

    private final JdbcTemplate database;

    Ledger(JdbcTemplate database) {
        this.database = database;
    }

    void create() {
        database.execute("create table account (id int primary key, free int, held int, spent int)");
        database.execute("create table entry (order_id bigint not null, operation varchar(16) not null)");
        for (int id = 0; id < ACCOUNTS; id++) {
            database.update("insert into account values (?, 0, 0, 0)", id);
        }
    }

    void post(Operation operation, Order order) {
        String change = switch (operation) {
            case TRY -> "free = free - 1, held = held + 1";
            case CONFIRM -> "held = held - 1, spent = spent + 1";
            case CANCEL -> "held = held - 1, free = free + 1";
            case ACTION, COMPENSATE -> throw new IllegalArgumentException(operation + " is not a TCC operation");
        };
        database.update("update account set " + change + " where id = ?", order.account());
        database.update("insert into entry values (?, ?)", order.id(), operation.name());
    }

    boolean has(Operation operation, Order order) {
        return !database.queryForList("select 1 from entry where order_id = ? and operation = ?", order.id(),
                operation.name()).isEmpty();
    }

    /** The committed operations by order id, Try first. */
    Map<Long, List<Operation>> histories() {
        Map<Long, List<Operation>> histories = new HashMap<>();
        database.query("select order_id, operation from entry order by operation desc", row -> {
            histories.computeIfAbsent(row.getLong(1), id -> new ArrayList<>()).add(Operation.valueOf(row.getString(2)));
        });
        return histories;
    }

    List<Map<String, Object>> accountsWithReservations() {
        return database.queryForList("select * from account where held <> 0 or free + spent <> 0");
    }

    long spent() {
        return Objects.requireNonNull(database.queryForObject("select sum(spent) from account", Long.class));
    }
}

package io.holdfast.core.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LockTableTest {

    private static final List<Row> ROWS = List.of(new Row("account", "1"));

    private final LockTable table = new LockTable();

    @Test
    void requestQueuesOnlyBehindThoseOfItsDatabase() {
        table.hold("first", in("orders"));
        table.enqueue(new LockTable.Waiter(1, "second", in("orders")));

        assertThat(table.blockers(new LockTable.Waiter(2, "first", in("accounts")))).isEmpty();
        assertThat(table.blockers(new LockTable.Waiter(2, "third", in("orders")))).containsExactly("first", "second");
        assertThat(table.blockers(
                new LockTable.Waiter(2, "third", new RowLocks(RowLocks.ANY_DATABASE, List.of("accounts"), ROWS))))
                .containsExactly("second");
    }

    private static RowLocks in(String database) {
        return new RowLocks(database, List.of(RowLocks.ANY_DATABASE), ROWS);
    }
}

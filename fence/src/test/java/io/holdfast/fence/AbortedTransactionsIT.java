package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class AbortedTransactionsIT {

    @Test
    void aTransactionIsRefusedAfterAnError() throws Exception {
        Variant.POSTGRESQL_READ_COMMITTED.require();
        BranchCall call = new BranchCall("order", "stock.1", Operation.TRY);
        try (Connection connection = Variant.POSTGRESQL_READ_COMMITTED.open();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            AbortedTransactions.refuse(connection, call);
            assertThatThrownBy(() -> statement.execute("select 1 / 0")).isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> AbortedTransactions.refuse(connection, call))
                    .hasMessageContaining("cannot commit");
        }
    }

    @Test
    void theVictimOfADeadlockIsRefused() throws Exception {
        Variant variant = Variant.MARIADB_REPEATABLE_READ;
        variant.require();
        BranchCall call = new BranchCall("order", "stock.1", Operation.TRY);
        try (Connection victim = AbortedTransactions.observed(variant.open());
                Connection rival = variant.open();
                Statement mine = victim.createStatement();
                Statement theirs = rival.createStatement()) {
            mine.execute("create or replace table deadlocked (id int primary key)");
            victim.setAutoCommit(false);
            rival.setAutoCommit(false);
            mine.execute("insert into deadlocked values (0)");
            assertThatThrownBy(() -> mine.execute("insert into deadlocked values (0)"))
                    .isInstanceOf(SQLException.class);
            AbortedTransactions.refuse(victim, call);

            // InnoDB rolls back the transaction that has written less.
            theirs.execute("insert into deadlocked select seq from seq_1_to_50");
            FutureTask<Boolean> waiting = new FutureTask<>(() -> theirs.execute("insert into deadlocked values (0)"));
            new Thread(waiting).start();
            assertThatThrownBy(() -> mine.execute("insert into deadlocked values (1)"))
                    .hasMessageContaining("Deadlock");
            waiting.get();
            assertThatThrownBy(() -> AbortedTransactions.refuse(victim, call)).hasMessageContaining("cannot commit");
        }
    }
}

package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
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
}

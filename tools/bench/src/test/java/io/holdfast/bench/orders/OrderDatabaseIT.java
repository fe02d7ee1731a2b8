package io.holdfast.bench.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.components.PostgresServer;
import io.holdfast.components.WorkDirectory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class OrderDatabaseIT {
    @Test
    void onlyOrdersConfirmedOnceInBothTablesBalance(@TempDir Path directory) throws Exception {
        InstalledPrograms.assume(PostgresServer.programs());
        try (WorkDirectory files = WorkDirectory.create(directory);
                OrderDatabase database = OrderDatabase.postgres(files);
                Connection connection = DriverManager.getConnection(database.url())) {
            Table.STOCK.reserve(connection, 1);
            assertThatThrownBy(() -> database.requireBalance(0, Duration.ZERO))
                    .hasMessageContaining("1 rows with held");

            Table.STOCK.confirm(connection, 1);
            assertThat(database.confirmed()).isZero();
            assertThatThrownBy(() -> database.requireBalance(1, Duration.ZERO))
                    .hasMessageContaining("money does not balance");

            Table.MONEY.reserve(connection, 2);
            Table.MONEY.confirm(connection, 2);
            assertThat(database.confirmed()).isOne();
            database.requireBalance(0, Duration.ZERO);

            Table.MONEY.confirm(connection, 2);
            assertThatThrownBy(() -> database.requireBalance(0, Duration.ZERO))
                    .hasMessageContaining("1 orders placed, 2 confirmed");
        }
    }
}

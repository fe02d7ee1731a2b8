package driver;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/** Records the effects of actions in a business table, outside any global transaction. A test plans their failures in another table. */
public final class Journal {

    private final DataSource database;

    Journal(DataSource database) {
        this.database = database;
    }

    /** After a crash, older clients restore the outputs of a state machine, but not its start parameters. */
    public String echo(String order) {
        return order;
    }

    public boolean record(String order, String effect) {
        if (isPlanned(order, "halt at " + effect)) {
            Runtime.getRuntime().halt(1);
        }
        if (isPlanned(order, "delay " + effect)) {
            new CompletableFuture<>()
                    .completeOnTimeout("", Long.getLong("driver.machineTimeoutMillis"), TimeUnit.MILLISECONDS).join();
        }
        if (isPlanned(order, effect)) {
            throw new IllegalStateException("planned failure of " + effect);
        }
        return update("insert into journal (order_id, effect) values (?, ?)", order, effect);
    }

    private boolean isPlanned(String order, String fault) {
        return update("update fault set remaining = remaining - 1 where order_id = ? and effect = ? and remaining > 0",
                order, fault);
    }

    private boolean update(String sql, String order, String effect) {
        try (Connection connection = database.getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, order);
            statement.setString(2, effect);
            return statement.executeUpdate() > 0;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}

package io.holdfast.spring;

import io.holdfast.fence.RoutingDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Refuses statements for which the application has selected another target of a routing data source than the branch runs on. Spring would
 * run them on the connection of the open transaction, and so in the wrong database. Belongs to the thread of a branch.
 */
final class RouteSwitchCheck implements Consumer<String> {

    private static final Pattern QUERY = Pattern.compile("(?is)\\s*select\\b");

    private final RoutingDataSource router;
    private final Connection transaction;
    private final @Nullable DataSource target;

    RouteSwitchCheck(RoutingDataSource router, Connection transaction) {
        this.router = router;
        this.transaction = transaction;
        target = router.currentRoutingTarget();
    }

    @Override
    public void accept(String sql) {
        // Advice often clears the key on its way out instead of restoring the previous one.
        DataSource now = router.hasRoutingSelection() ? router.currentRoutingTarget() : null;
        if (now != null && !now.equals(target) && !(QUERY.matcher(sql).lookingAt() && isReplica(now))) {
            throw new IllegalStateException("a branch selects another data source while its transaction is open, so the"
                    + " statement would run in the wrong database. Select the data source on the participant's class,"
                    + " and give each database a branch of its own");
        }
    }

    /** A query for a replica gives the right result on its primary too. */
    private boolean isReplica(DataSource other) {
        try (Connection connection = other.getConnection()) {
            return Objects.equals(connection.getCatalog(), transaction.getCatalog())
                    && Objects.equals(connection.getSchema(), transaction.getSchema());
        } catch (SQLException e) {
            return false;
        }
    }
}

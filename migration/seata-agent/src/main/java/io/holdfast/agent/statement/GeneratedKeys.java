package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Members;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import javax.sql.rowset.CachedRowSet;
import org.jspecify.annotations.Nullable;

/** The keys that the database has generated for one write. The client can guess others. Confined to its thread. */
final class GeneratedKeys {

    private final Object connectionProxy;
    private final boolean isPostgres;
    private @Nullable CachedRowSet returned;

    GeneratedKeys(Object connectionProxy, boolean isPostgres) {
        this.connectionProxy = connectionProxy;
        this.isPostgres = isPostgres;
    }

    /** Keeps the client's copy, because a driver's result can be read only once. */
    void record(@Nullable Object result) {
        if (returned == null && result instanceof CachedRowSet) {
            returned = (CachedRowSet) result;
        }
    }

    /** In the order of the rows. Incomplete if the driver has not returned them. */
    List<Object> of(String column) throws SQLException {
        if (returned != null) {
            return new ArrayList<>(isPostgres ? returned.toCollection(column) : returned.toCollection(1));
        }
        if (isPostgres) {
            return Collections.emptyList();
        }
        Connection connection = (Connection) Members.get(connectionProxy, "getTargetConnection");
        try (PreparedStatement query = connection.prepareStatement("select last_insert_id()");
                ResultSet first = query.executeQuery()) {
            first.next();
            return Collections.singletonList(first.getString(1));
        }
    }
}

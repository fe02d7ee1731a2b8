package io.holdfast.router.internal;

import io.holdfast.router.journal.Database;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Reads and updates the columns of the rules table that relate its rows to etcd. */
final class RulesOrigins {

    /** The SQLSTATE class of access rule violations. */
    private static final String ACCESS_DENIED = "42";

    enum Update {
        DONE, CONFLICT, NOT_PERMITTED
    }

    private final Database database;
    private final String service;

    RulesOrigins(Database database, String service) {
        this.database = database;
        this.service = service;
    }

    long latestRevision() {
        return latest(1).stream().mapToLong(RulesOrigin::revision).findFirst().orElse(0);
    }

    /** Returns a consistent view of the latest rows, newest first. */
    List<RulesOrigin> latest(int limit) {
        return database.run(connection -> {
            try (PreparedStatement query = connection
                    .prepareStatement("select revision, etcd, coalesce(changed_by, ''),"
                            + " coalesce(reason, ''), case when settings is null then 0 else 1 end from holdfast_rules"
                            + " where service = ? order by revision desc limit " + limit)) {
                query.setString(1, service);
                List<RulesOrigin> origins = new ArrayList<>();
                try (ResultSet row = query.executeQuery()) {
                    while (row.next()) {
                        origins.add(
                                new RulesOrigin(row.getLong(1), row.getString(2), row.getString(3), row.getString(4),
                                        row.getInt(5) == 1));
                    }
                }
                return origins;
            }
        });
    }

    /** Sets the position of a row, unless another process has changed it since the row was read. */
    Update update(RulesOrigin row, EtcdPosition position, String storedReason) {
        return database.run(connection -> {
            try (PreparedStatement update = connection.prepareStatement("update holdfast_rules set etcd = ?, reason = ?"
                    + " where service = ? and revision = ? and coalesce(etcd, '') = ?")) {
                update.setString(1, position.text());
                update.setString(2, storedReason);
                update.setString(3, service);
                update.setLong(4, row.revision());
                update.setString(5, Objects.requireNonNullElse(row.etcd(), ""));
                return update.executeUpdate() == 1 ? Update.DONE : Update.CONFLICT;
            } catch (SQLException e) {
                if (String.valueOf(e.getSQLState()).startsWith(ACCESS_DENIED)) {
                    return Update.NOT_PERMITTED;
                }
                throw e;
            }
        });
    }
}

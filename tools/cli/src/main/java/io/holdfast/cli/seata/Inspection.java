package io.holdfast.cli.seata;

import io.holdfast.cli.jdbc.Database;
import io.holdfast.cli.jdbc.DatabaseUrl;
import io.holdfast.cli.seata.Finding.Status;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** A check of one database. */
interface Inspection {

    List<Finding> of(Database database) throws SQLException;

    /** Connects, and reports a failure as an error finding. */
    static List<Finding> run(DatabaseUrl url, Inspection inspection) {
        try (Connection connection = url.connect()) {
            return inspection.of(Database.primary(url, connection));
        } catch (SQLException | RuntimeException e) {
            // Drivers throw unchecked exceptions for some malformed URLs.
            return List.of(new Finding(Status.ERROR, url.describe(e)));
        }
    }
}

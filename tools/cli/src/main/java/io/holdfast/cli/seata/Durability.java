package io.holdfast.cli.seata;

import io.holdfast.agent.table.Catalog;
import io.holdfast.agent.table.CommitSettings;
import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.List;

/** Reports the settings with which a database crash loses a branch that its client has acknowledged. */
final class Durability {

    private Durability() {
    }

    static List<Finding> check(Database database) throws SQLException {
        return CommitSettings.corrections(new Catalog(database.url().isPostgres(), database::column)).stream()
                .map(correction -> new Finding(Status.BLOCKED, database.url() + ": " + correction)).toList();
    }
}

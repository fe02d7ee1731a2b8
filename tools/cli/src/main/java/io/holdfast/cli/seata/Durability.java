package io.holdfast.cli.seata;

import io.holdfast.agent.table.Catalog;
import io.holdfast.agent.table.CommitSettings;
import io.holdfast.cli.seata.Finding.Status;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** Reports the settings with which a database crash or failover loses a branch that its client has acknowledged. */
final class Durability {

    private Durability() {
    }

    static List<Finding> check(Database database) throws SQLException {
        Catalog catalog = new Catalog(database.url().isPostgres(), database::column);
        return Stream
                .concat(CommitSettings.corrections(catalog).stream(),
                        CommitSettings.objectionToReplication(catalog).stream())
                .map(correction -> new Finding(Status.BLOCKED, database.url() + ": " + correction)).toList();
    }
}

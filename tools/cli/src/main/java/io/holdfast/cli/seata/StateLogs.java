package io.holdfast.cli.seata;

import java.sql.SQLException;
import java.util.List;

/** The state machines that still need the coordinator with which they began. */
final class StateLogs {

    private static final String TABLE = "seata_state_machine_inst";
    private static final String UNFINISHED = "is_running or compensation_status <> 'SU' or status = 'UN' and compensation_status is null";

    private StateLogs() {
    }

    static List<Finding> check(Database database) throws SQLException {
        return database.hasTable(TABLE)
                ? database.findXids(TABLE, "id", UNFINISHED, "unfinished state machines")
                : List.of();
    }
}

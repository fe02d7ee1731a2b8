package io.holdfast.cli.seata;

import java.sql.SQLException;
import java.util.List;

/** The undo logs of AT branches. A client deletes one with the rollback, or about a second after the commit. */
final class UndoLogs {

    static final String DEFAULT_TABLE = "undo_log";
    /** Status 1 marks a completed rollback that found nothing to undo. Such a row stays for days, to make a late local commit fail. */
    private static final String UNFINISHED = "log_status is null or log_status <> 1";

    private UndoLogs() {
    }

    static List<Finding> check(Database database, String table) throws SQLException {
        return database.findXidsWithDefault(table, DEFAULT_TABLE, UNFINISHED, "remaining undo logs");
    }
}

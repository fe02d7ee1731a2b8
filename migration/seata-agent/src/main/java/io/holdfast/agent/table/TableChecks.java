package io.holdfast.agent.table;

import io.holdfast.agent.hook.Hook;
import java.util.Arrays;
import java.util.List;

/** The hooks of this package. */
public final class TableChecks {

    private static final String EXECUTE = "executeAutoCommitFalse";
    private static final String MARK_FINISHED = "insertUndoLogWithGlobalFinished";

    private TableChecks() {
    }

    public static List<Hook> hooks() {
        return Arrays.asList(
                Hook.onSeata("rm.datasource.DataSourceManager", "registerResource", RollbackLocations::onRegistration),
                Hook.onSeata("rm.AbstractResourceManager", "branchRegister", RollbackLocations::onBranch),
                Hook.onSeata("rm.datasource.DataSourceManager", "branchRollback", RollbackLocations::onRollback),
                Hook.onSeata("rm.datasource.exec.AbstractDMLBaseExecutor", EXECUTE, Write::onExecution),
                // The executor of upserts, which has had two names, does not call the method that it overrides.
                Hook.onSeata("rm.datasource.exec.mysql.MySQLInsertOrUpdateExecutor", EXECUTE, Write::onExecution)
                        .optional(),
                Hook.onSeata("rm.datasource.exec.mysql.MySQLInsertOnDuplicateUpdateExecutor", EXECUTE,
                        Write::onExecution),
                Hook.onSeata("rm.datasource.sql.struct.TableRecords", "buildRecords", Write::onImage),
                Hook.onSeata("rm.datasource.exec.BaseTransactionalExecutor", "prepareUndoLog", KeyLocks::onUndoItem),
                Hook.onSeata(ClientClasses.UNDO_LOGS, "flushUndoLogs", RollbackLocations::onFlush),
                Hook.onSeata(ClientClasses.UNDO_LOGS, "flushUndoLogs", TimeZones::onFlush),
                Hook.onSeata(ClientClasses.UNDO_LOGS, "flushUndoLogs", UndoCommits::onFlush),
                Hook.onSeata("rm.datasource.ConnectionProxy", "processGlobalTransactionCommit", UndoCommits::onCommit),
                Hook.onSeata(ClientClasses.UNDO_LOGS, "buildContext", TimeZones::onNewContext),
                Hook.onSeata(ClientClasses.UNDO_LOGS, "undo", Rollback::onStart),
                Hook.onSeata(ClientClasses.UNDO_LOGS, "parseContext", Rollback::onContext),
                Hook.onSeata("rm.datasource.undo.mysql.MySQLUndoLogManager", MARK_FINISHED, Rollback::onMissingUndoLog),
                Hook.onSeata("rm.datasource.undo.postgresql.PostgresqlUndoLogManager", MARK_FINISHED,
                        Rollback::onMissingUndoLog),
                Hook.onSeata(ClientClasses.UNDO_EXECUTOR, "executeOn", Rollback::onUndo),
                Hook.onSeata(ClientClasses.UNDO_EXECUTOR, "dataValidationAndGoOn", Rollback::onValidation));
    }
}

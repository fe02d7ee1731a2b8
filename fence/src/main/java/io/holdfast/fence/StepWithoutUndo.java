package io.holdfast.fence;

import io.holdfast.api.OngoingException;
import io.holdfast.fence.StepTable.Row;
import java.sql.Connection;
import java.util.concurrent.Callable;

/** A step without an undo has no row until it ends, unless it writes and waits. A later run must not skip it then; a cancellation may. */
final class StepWithoutUndo {

    private StepWithoutUndo() {
    }

    static boolean isUnfinished(Row row) {
        return row.state() == StepState.BEGUN
                && StepProgress.ofColumn(row.result()) == StepProgress.WRITTEN_WITHOUT_UNDO;
    }

    static String run(StepLog log, Connection connection, Row step, Callable<String> work) throws Exception {
        WriteCounter writes = new WriteCounter(connection, log.table().dialect(), log.call());
        try {
            return work.call();
        } catch (OngoingException waits) {
            // After the flush of an ORM.
            log.transactions().beforeCommit(() -> {
                if (writes.progress() == StepProgress.WRITTEN) {
                    log.table().insert(connection, log.call(), new Row(step.step(), step.name(), StepState.BEGUN,
                            StepProgress.WRITTEN_WITHOUT_UNDO.column()));
                }
            });
            throw waits;
        }
    }
}

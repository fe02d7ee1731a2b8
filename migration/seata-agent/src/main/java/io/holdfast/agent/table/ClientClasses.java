package io.holdfast.agent.table;

/** The classes of Seata's client that several checks use. */
final class ClientClasses {

    static final String UNDO_LOGS = "rm.datasource.undo.AbstractUndoLogManager";
    static final String UNDO_EXECUTOR = "rm.datasource.undo.AbstractUndoExecutor";

    private ClientClasses() {
    }
}

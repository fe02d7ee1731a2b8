package io.holdfast.agent.at;

import io.holdfast.agent.client.Member;

/** What an {@link InsertStatement} has done to the rows with its keys. */
final class Difference {

    private static final Member BUILD_LOCK_KEY = Member.method("buildLockKey", 1);
    private static final Member BUILD_UNDO_ITEM = Member.method("buildUndoItem", 2);
    private static final Member SET_TYPE = Member.method("setSqlType", 1);
    private static final Member TYPE_NAMED = Member.method("valueOf", String.class);
    private static final Member VALIDATES_UNDO = Member.field("IS_UNDO_DATA_VALIDATION_ENABLE");

    final Image after;
    final Image inserted;

    private final InsertStatement insert;
    private final Image before;
    private final Image updated;

    Difference(InsertStatement insert, Image before, Image after) {
        this.insert = insert;
        this.before = before;
        this.after = after;
        inserted = after.without(before);
        // Without an update, the rows were not locked, and any change is that of another transaction.
        updated = insert.isUpsert() ? after.differingFrom(before) : new Image(insert.table);
    }

    /** The highest update count that these rows explain, if none was written twice. MySQL counts a changed row as two. */
    int maxRowCount() {
        if (!insert.isUpsert()) {
            return inserted.size();
        }
        return after.size() + (insert.dialect == Dialect.MYSQL ? updated.size() : 0);
    }

    /** Also locks the rows that were left alone, because the rollback of another transaction could still delete them. */
    void log(Write write) throws ReflectiveOperationException {
        if (after.size() == 0) {
            return;
        }
        write.transaction.addLocks((String) BUILD_LOCK_KEY.get(write.executor, after.toRecords(write.client)));
        Image none = new Image(insert.table);
        if (updated.size() > 0) {
            addUndoItem(write, "UPDATE", before.differingFrom(after), updated);
        }
        if (inserted.size() > 0) {
            addUndoItem(write, "INSERT", none, inserted);
        }
        // The client requests locks only with an undo log. Its validation skips an item without a change, which it cannot execute.
        if (updated.size() + inserted.size() == 0
                && (Boolean) VALIDATES_UNDO.get(write.client.type("rm.datasource.undo.AbstractUndoExecutor"))) {
            addUndoItem(write, "UPDATE", none, none);
        }
    }

    private static void addUndoItem(Write write, String type, Image from, Image to)
            throws ReflectiveOperationException {
        Object item = BUILD_UNDO_ITEM.get(write.executor, from.toRecords(write.client), to.toRecords(write.client));
        SET_TYPE.call(item, TYPE_NAMED.get(write.client.type("sqlparser.SQLType"), type));
        write.transaction.addUndoItem(item);
    }
}

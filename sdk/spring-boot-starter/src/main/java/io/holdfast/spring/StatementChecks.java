package io.holdfast.spring;

import io.holdfast.client.internal.propagation.StrayWrite;

/** The checks of a statement that a data access library may run outside the transaction of a fence. */
final class StatementChecks {

    private StatementChecks() {
    }

    /** Cheap. */
    static boolean areNeeded() {
        return StrayWrite.isPossible() || UncommittedTables.areHidden();
    }

    /** @throws IllegalStateException before a statement that is refused */
    static void run(String sql) {
        BodyWrites.check(sql);
        UncommittedTables.check(sql);
    }
}

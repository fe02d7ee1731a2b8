package io.holdfast.router.internal.journal;

import java.util.Locale;

/** What produced a revision of the rules. The names are stored. */
public enum Origin {

    /** A step forward. */
    ADVANCE,
    /** A rollback, or rules from a file or an SQL statement, which may be one. */
    OVERRIDE,
    /** A write to etcd. */
    IMPORT,
    /** Repeats the previous document in order to record an etcd position. */
    CHECKPOINT,
    /** Repeats the previous document in order to record the gates that an import passed while they were closed. */
    GATE_REPORT,
    /** Repeats the previous document in order to record that the migration is complete. */
    FINISH;

    static Origin parse(String stored) {
        return valueOf(stored.toUpperCase(Locale.ROOT));
    }

    String stored() {
        return name().toLowerCase(Locale.ROOT);
    }
}

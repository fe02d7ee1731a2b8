package io.holdfast.agent.sql;

import java.util.stream.IntStream;

/** What an insertion does to a duplicate row. Immutable. */
public final class Upsert {

    private static final Upsert NONE = new Upsert(false, false, false);
    private static final Upsert REPLACE = new Upsert(true, true, false);

    private final boolean updates;
    private final boolean overwrites;
    private final boolean isDistinct;

    private Upsert(boolean updates, boolean overwrites, boolean isDistinct) {
        this.updates = updates;
        this.overwrites = overwrites;
        this.isDistinct = isDistinct;
    }

    public static Upsert of(Tokens sql) {
        int update = IntStream.range(1, sql.size()).filter(i -> sql.is(i, "update")
                && (sql.is(i - 1, "do") || sql.is(i - 1, "key") && sql.is(i - 2, "duplicate"))).findFirst().orElse(-1);
        if (update < 0) {
            return sql.is(0, "replace") ? REPLACE : NONE;
        }
        boolean overwrites = false;
        boolean hasIncrement = false;
        boolean increments = false;
        boolean usesNewValue = false;
        int depth = 0;
        for (int i = update + 1;; i++) {
            boolean isEnd = i == sql.size() || depth == 0 && sql.is(i, "returning", "where");
            if (isEnd || depth == 0 && sql.is(i, ",")) {
                overwrites |= usesNewValue && !increments;
                hasIncrement |= increments;
                increments = false;
                usesNewValue = false;
            }
            if (isEnd) {
                return sql.is(i, "where") ? new Upsert(true, false, true) : new Upsert(true, overwrites, hasIncrement);
            }
            depth += sql.is(i, "(") ? 1 : sql.is(i, ")") ? -1 : 0;
            increments |= sql.is(i, "+", "-") && !sql.is(i - 1, "=", "(", ",");
            usesNewValue |= sql.is(i, "excluded", "values", "value", "?");
        }
    }

    /** Drivers count such a duplicate like a new row. An increment is a change, and a condition makes the count exact. */
    public boolean hidesDuplicate() {
        return updates && !isDistinct;
    }

    /** Whether the values of a duplicate can be lost. */
    public boolean replacesValues() {
        return overwrites || hidesDuplicate();
    }
}

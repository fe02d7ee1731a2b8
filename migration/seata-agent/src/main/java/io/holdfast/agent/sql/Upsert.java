package io.holdfast.agent.sql;

import java.util.stream.IntStream;

/** What an insertion does to a duplicate row. Immutable. */
public final class Upsert {

    private static final Upsert NONE = new Upsert(false, false, false, false);
    private static final Upsert REPLACE = new Upsert(true, true, false, false);
    private static final Upsert CONDITIONAL = new Upsert(true, false, true, true);

    private final boolean updates;
    private final boolean overwrites;
    private final boolean isDistinct;
    private final boolean isConditional;

    private Upsert(boolean updates, boolean overwrites, boolean isDistinct, boolean isConditional) {
        this.updates = updates;
        this.overwrites = overwrites;
        this.isDistinct = isDistinct;
        this.isConditional = isConditional;
    }

    public static Upsert of(Tokens sql) {
        int update = IntStream.range(1, sql.size()).filter(i -> sql.is(i, "update")
                && (sql.is(i - 1, "do") || sql.is(i - 1, "key") && sql.is(i - 2, "duplicate"))).findFirst().orElse(-1);
        if (update < 0) {
            return sql.is(0, "replace") ? REPLACE : NONE;
        }
        boolean overwrites = false;
        boolean hasIncrement = false;
        int start = update + 1;
        int depth = 0;
        for (int i = start;; i++) {
            boolean isEnd = i == sql.size() || depth == 0 && sql.is(i, "returning", "where");
            if (isEnd || depth == 0 && sql.is(i, ",")) {
                boolean increments = isIncrement(sql, start, i);
                hasIncrement |= increments;
                overwrites |= !increments
                        && IntStream.range(start, i).anyMatch(each -> sql.is(each, "excluded", "values", "value", "?"));
                start = i + 1;
            }
            if (isEnd) {
                return sql.is(i, "where") ? CONDITIONAL : new Upsert(true, overwrites, hasIncrement, false);
            }
            depth += sql.is(i, "(") ? 1 : sql.is(i, ")") ? -1 : 0;
        }
    }

    /** Whether an assignment adds to or subtracts from the old value of its column. */
    private static boolean isIncrement(Tokens sql, int start, int end) {
        int equals = IntStream.range(start + 1, end).filter(i -> sql.is(i, "=")).findFirst().orElse(end);
        return IntStream.range(equals, end).anyMatch(i -> sql.is(i, "+", "-") && !sql.is(i - 1, "=", "(", ","))
                && IntStream.range(equals, end).anyMatch(i -> sql.name(i).equals(sql.name(equals - 1))
                        && !sql.is(i - 2, "excluded", "values", "value"));
    }

    /** Drivers count such a duplicate like a new row. An increment is a change, and a condition makes the count exact. */
    public boolean hidesDuplicate() {
        return updates && !isDistinct;
    }

    /** Whether it uses none of the new values, as with {@code id = id}. */
    public boolean keepsDuplicate() {
        return hidesDuplicate() && !overwrites;
    }

    /** Whether a {@code WHERE} can leave a duplicate unchanged. */
    public boolean isConditional() {
        return isConditional;
    }

    /** Whether the values of a duplicate can be lost. */
    public boolean replacesValues() {
        return overwrites || hidesDuplicate();
    }
}

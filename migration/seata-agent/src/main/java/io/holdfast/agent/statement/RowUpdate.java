package io.holdfast.agent.statement;

import java.sql.SQLException;
import java.util.Collections;
import java.util.List;

/** An {@code UPDATE} of one table. */
final class RowUpdate implements Effect.Write {

    private final List<String> assigned;
    private final Condition condition;

    RowUpdate(List<String> assigned, Condition condition) {
        this.assigned = assigned;
        this.condition = condition;
    }

    @Override
    public void verify(Outcome outcome) throws SQLException {
        Image before = outcome.before;
        List<String> key = outcome.key();
        Unverifiable.require(before.hasColumns(assigned) && before.hasColumns(key),
                "the undo log lacks an assigned column or the key");
        // Several rows could exchange their keys.
        Unverifiable.require(
                before.keys(key).equals(outcome.after.keys(key))
                        && (before.size() <= 1 || Collections.disjoint(assigned, key)),
                "do not assign the primary key");
        // The recorded rows are locked, so only this statement can have changed them.
        boolean isCovered = outcome.total() == before.countChangedRows(outcome.after, key)
                || outcome.hasEachAddressedRow(condition)
                || (outcome.total() == before.size() || repeatsRecordedRows(outcome))
                        && condition.isRepeatable(outcome.table, outcome.parameterSets)
                        && outcome.countsMatchedRows();
        if (!isCovered) {
            throw outcome.mismatch();
        }
        MissedRows.requireDecided(outcome, condition);
    }

    /** A batch counts a row once for each element that names it. */
    private boolean repeatsRecordedRows(Outcome outcome) throws SQLException {
        return outcome.total() > outcome.before.size() && condition.exactKey(outcome.table, outcome.parameterSets)
                .filter(key -> Collections.disjoint(assigned, key))
                .filter(key -> outcome.countWrittenValues(condition, key) == outcome.before.size()).isPresent();
    }
}

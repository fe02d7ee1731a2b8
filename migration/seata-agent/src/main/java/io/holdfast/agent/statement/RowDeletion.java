package io.holdfast.agent.statement;

import java.sql.SQLException;

/** A {@code DELETE} from one table. */
final class RowDeletion implements Effect.Write {

    private final Condition condition;

    RowDeletion(Condition condition) {
        this.condition = condition;
    }

    @Override
    public void verify(Outcome outcome) throws SQLException {
        boolean isCovered = outcome.total() < 0
                ? outcome.hasEachAddressedRow(condition)
                : outcome.total() == outcome.before.size();
        if (!isCovered || !condition.isRepeatable(outcome.table, outcome.parameterSets)
                && outcome.repeatBeforeImage().size() > 0) {
            throw outcome.mismatch();
        }
        MissedRows.requireDecided(outcome, condition);
    }
}

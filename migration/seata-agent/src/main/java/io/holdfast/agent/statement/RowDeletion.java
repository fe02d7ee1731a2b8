package io.holdfast.agent.statement;

/** A {@code DELETE} from one table. */
final class RowDeletion implements Effect.Write {

    private final Condition condition;

    RowDeletion(Condition condition) {
        this.condition = condition;
    }

    @Override
    public void verify(Outcome outcome) {
        boolean isCovered = outcome.total() < 0
                ? outcome.hasEachAddressedRow(condition)
                : outcome.total() == outcome.before.size();
        if (!isCovered || !condition.isRepeatable(outcome.key(), outcome.parameterSets)
                && outcome.repeatBeforeImage().size() > 0) {
            throw outcome.mismatch();
        }
    }
}

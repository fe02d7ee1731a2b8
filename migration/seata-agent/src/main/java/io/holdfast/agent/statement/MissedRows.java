package io.holdfast.agent.statement;

import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.RecentVerdicts.Inspection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A write or locking read by key that matches no row requests no global lock. Its caller can still act on the miss, as by acknowledging a payment
 * as a duplicate, so no undecided write may have caused it.
 */
final class MissedRows {

    private MissedRows() {
    }

    static void requireDecided(Outcome outcome, Condition condition) throws SQLException {
        if (outcome.total() == 0 && outcome.before.size() == 0) {
            requireDecided(outcome.table, condition, outcome.parameterSets, outcome::repeatBeforeImage);
        }
    }

    /** @param matchingRows repeats the condition */
    static void requireDecided(TargetTable table, Condition condition, List<Map<Integer, Object>> parameterSets,
            Inspection<Image> matchingRows) throws SQLException {
        if (Waiver.UNLOCKED_TABLES.lists(table.name()) || Waiver.ownerOf(table.name()).isPresent()) {
            return;
        }
        List<String> key = condition.determines(table.primaryKey())
                ? table.primaryKey()
                : table.uniqueKeys().stream().filter(condition::determines).findFirst().orElse(null);
        if (key == null) {
            return;
        }
        for (Map<Integer, Object> parameters : parameterSets) {
            List<Object> values = key.stream().map(column -> condition.valueOf(column, parameters))
                    .collect(Collectors.toList());
            if (!values.contains(null)) {
                String lock = table.lockRow(key, values);
                Unverifiable.require(table.isLockFree(lock != null ? lock : table.lockOfRemoval(key, values)),
                        "it has matched no row, but that row has an undecided write. Repeat the transaction later");
            }
        }
        // A rollback may have ended between the statement and the lock.
        Unverifiable.require(matchingRows.run().size() == 0,
                "it has matched no row, but that row has changed since. Repeat the transaction");
    }
}

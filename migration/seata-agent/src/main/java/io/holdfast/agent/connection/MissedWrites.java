package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.RecentVerdicts.Inspection;
import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.sql.Upsert;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The writes of a fenced method that have failed or changed no row, such as a guarded debit whose count is ignored. Confined to its thread. */
final class MissedWrites {

    private static final List<String> GUARDS = Arrays.asList("<", ">", "!", "between");

    /** Tables that may lack the row. An insertion can create it. */
    private final Set<String> incomplete = new LinkedHashSet<>();
    /** Tables whose row may have failed a guard, such as a limit. */
    private final Set<String> declined = new LinkedHashSet<>();
    /** Tables that may already have the row of an insertion. An update can change it instead. */
    private final Set<String> duplicated = new LinkedHashSet<>();

    /** @param guardsItsKey whether the condition has more than a unique key */
    void note(Call write, Tokens sql, Inspection<Boolean> guardsItsKey) throws SQLException {
        List<String> named = Tables.of(sql);
        // The count of a query does not tell what its functions have written.
        if (named.isEmpty() || sql.is(0, "with") && !sql.hasWriteKeyword()) {
            return;
        }
        String table = named.get(0);
        boolean hasFailed = write.failure() != null;
        boolean isUpsert = Upsert.of(sql).isConditional();
        if (isUpsert || sql.is(0, "update", "delete", "merge", "with")) {
            // A batch without counts may have missed, too.
            if (hasFailed || RowCounts.of(write).anyMatch(count -> count <= 0)) {
                boolean mayExist = hasFailed || isUpsert || GUARDS.stream().anyMatch(sql::contains)
                        || guardsItsKey.run();
                (mayExist ? declined : incomplete).add(table);
            } else if (!sql.is(0, "delete")) {
                duplicated.remove(table);
            }
        } else if (sql.is(0, "insert")) {
            if (hasFailed || Upsert.of(sql).keepsDuplicate()
                    || RowCounts.of(write).anyMatch(count -> count == 0 || count < 0 && sql.skipsDuplicates())) {
                duplicated.add(table);
            } else {
                incomplete.remove(table);
            }
        }
    }

    void requireNone(FencedPhase phase, String action) {
        Optional<String> table = Stream.of(declined, incomplete, duplicated).flatMap(Set::stream).findFirst();
        if (table.isPresent() && !Waiver.OPTIONAL_UPDATES.lists(action) && !Waiver.PARTIAL_FENCE.lists(action)) {
            throw new IllegalStateException(Veto.refuse(phase.describe(action)
                    + " has succeeded, although a write of " + table.get()
                    + " has failed or changed no row. Check its count, and throw or return false. A batch needs a driver that counts its rows."
                    + " If the write is optional or has a fallback, list " + action + " in "
                    + Waiver.OPTIONAL_UPDATES.property()));
        }
    }
}

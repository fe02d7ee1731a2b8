package io.holdfast.agent.connection;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.sql.Tokens;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The updates of a Try that have matched no row, such as a guarded debit whose count is ignored. Confined to its thread. */
final class MissedUpdates {

    private final Set<String> tables = new LinkedHashSet<>();

    /** For a write that has succeeded. An insertion can create the row that an update has missed. */
    void note(Call write, Tokens sql) throws SQLException {
        List<String> named = Tables.of(sql);
        if (named.isEmpty()) {
            return;
        }
        if (sql.is(0, "insert")) {
            tables.remove(named.get(0));
        } else if (sql.is(0, "update") && RowCounts.of(write).anyMatch(count -> count == 0)) {
            tables.add(named.get(0));
        }
    }

    void requireNone(String action) {
        if (!tables.isEmpty() && !Waiver.OPTIONAL_UPDATES.lists(action) && !Waiver.PARTIAL_FENCE.lists(action)) {
            throw new IllegalStateException(Veto.refuse("the Try of " + action
                    + " has succeeded, although an update of "
                    + tables.iterator().next() + " has matched no row. Check its count, and throw or return false."
                    + " If the update is optional, list the action in " + Waiver.OPTIONAL_UPDATES.property()));
        }
    }
}

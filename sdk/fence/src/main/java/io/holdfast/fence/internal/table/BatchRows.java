package io.holdfast.fence.internal.table;

import io.holdfast.fence.internal.dialect.SynchronousCommit;
import io.holdfast.fence.internal.jdbc.Sql;
import io.holdfast.fence.internal.state.BranchState;
import io.holdfast.fence.internal.state.Call;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Writes the fence rows of several branches with one statement. Each method returns the calls whose row it has written. Unless those are all,
 * the transaction must roll back.
 *
 * @param calls of one operation, each for another branch
 */
public record BatchRows(FenceTable table, List<Call> calls) {

    /** Concurrent batches lock in this order, so that they wait for each other instead of deadlocking. */
    private static final Comparator<Call> BY_KEY = Comparator.comparing(Call::gid).thenComparing(Call::branchId);

    public BatchRows {
        calls = calls.stream().sorted(BY_KEY).toList();
    }

    /** @throws SQLException except on PostgreSQL, if a row exists */
    public Set<Call> insert(Connection connection, BranchState state) throws SQLException {
        long nowMillis = System.currentTimeMillis();
        if (table instanceof PostgresFenceTable) {
            return upsert(connection, "'" + state.column() + "', 0", "do nothing", nowMillis);
        }
        Sql.update(connection, "insert into " + table.table() + " " + FenceTable.COLUMNS + " values "
                + String.join(", ", Collections.nCopies(calls.size(), "(?, ?, ?, 0, ?)")),
                calls.stream().flatMap(call -> Stream.of(table.values(call, state, nowMillis))).toArray());
        return Set.copyOf(calls);
    }

    public Set<Call> change(Connection connection, BranchState from, BranchState to) throws SQLException {
        if (calls.isEmpty()) {
            return Set.of();
        }
        // A row that returns to the state tried keeps its age.
        long atLeastMillis = to.isFinished() ? System.currentTimeMillis() : 0;
        String assignments = "set state = '" + to.column() + "', changed_at_millis = greatest(f.changed_at_millis, ";
        String condition = ") where f.state = '" + from.column() + "' and f.met < " + FenceTable.MET_OF_INTENT;
        if (table instanceof PostgresFenceTable) {
            // Unlike a join, an upsert uses the primary key whatever the statistics say. A missing row is inserted with a negative met.
            return upsert(connection, "'" + BranchState.RUNNING.column() + "', -1",
                    "do update " + assignments + "excluded.changed_at_millis" + condition, atLeastMillis);
        }
        // A scan of the index on the state would lock the rows of other branches.
        String byKey = table.table() + " f" + (table instanceof MariaDbFenceTable ? " force index (primary)" : "");
        String keys = " and (" + String.join(" or ", Collections.nCopies(calls.size(), "gid = ? and branch_id = ?"))
                + ")";
        List<Object> parameters = new ArrayList<>(List.of(atLeastMillis));
        calls.forEach(call -> parameters.addAll(List.of(table.column(call.gid()), table.column(call.branchId()))));
        int changed = Sql.update(connection, "update " + byKey + " " + assignments + "?" + condition + keys,
                parameters.toArray());
        if (changed == calls.size()) {
            return Set.copyOf(calls);
        }
        // This also finds rows that had the new state before, which are indistinguishable from the changed ones.
        List<Call> found = Sql.list(connection,
                "select gid, branch_id from " + byKey + " where f.state = '" + to.column() + "'" + keys, this::callOf,
                parameters.subList(1, parameters.size()).toArray());
        return found.size() == changed ? Set.copyOf(found) : Set.of();
    }

    private Set<Call> upsert(Connection connection, String stateAndMet, String onConflict, long millis)
            throws SQLException {
        Set<Call> written = new HashSet<>();
        Sql.list(connection, "insert into " + table.table() + " as f " + FenceTable.COLUMNS + " select g, b, "
                + stateAndMet + ", ? from unnest(?, ?) as k (g, b) on conflict (gid, branch_id) " + onConflict
                + " returning gid, branch_id, met >= 0, " + SynchronousCommit.EXPRESSION,
                row -> row.getBoolean(3) && written.add(callOf(row)), millis,
                connection.createArrayOf("text", calls.stream().map(Call::gid).toArray(String[]::new)),
                connection.createArrayOf("text", calls.stream().map(Call::branchId).toArray(String[]::new)));
        return written;
    }

    private Call callOf(ResultSet row) throws SQLException {
        return new Call(table.id(row.getString(1)), table.id(row.getString(2)), calls.get(0).operation());
    }
}

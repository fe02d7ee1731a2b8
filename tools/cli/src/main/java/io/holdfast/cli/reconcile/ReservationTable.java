package io.holdfast.cli.reconcile;

import io.holdfast.api.Decision;
import io.holdfast.cli.jdbc.Database;
import io.holdfast.fence.internal.dialect.SqlDialect;
import io.holdfast.fence.internal.state.BranchState;
import io.holdfast.fence.internal.table.BarrierTable;
import io.holdfast.fence.internal.table.FenceTable;
import io.holdfast.fence.internal.table.OwnTable;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The SQL for one layout of fence table. */
sealed interface ReservationTable {

    /** Each row costs a request to the coordinator. */
    int MAX_ROWS = 20_000;

    /** What a table records about a branch. */
    record BranchRow(String branchId, BranchState state) {}

    ParticipantDatabase database();

    OwnTable layout();

    /** Selects gid, branch id, state, age in milliseconds and barrier id, oldest first. */
    String openRowsSql();

    /** Selects branch id and state of the rows of one transaction. */
    String rowsSql(String gid);

    /** Records phase 2 of a tried branch. It changes one row, or none if phase 2 is already recorded. */
    String completionSql(OpenRow row, Decision decision);

    default String location() {
        return layout().table() + " at " + database().url();
    }

    /** Takes no locks. */
    default List<BranchRow> rowsOf(String gid) throws SQLException {
        List<BranchRow> found = new ArrayList<>();
        try (Statement select = database().connection().createStatement()) {
            select.setQueryTimeout(Database.QUERY_TIMEOUT_SECONDS);
            try (ResultSet rows = select.executeQuery(rowsSql(gid) + " limit " + MAX_ROWS)) {
                while (rows.next()) {
                    found.add(new BranchRow(database().fence().id(rows.getString(1)),
                            BranchState.valueOf(rows.getString(2).toUpperCase(Locale.ROOT))));
                }
            }
        }
        return found;
    }

    /** Takes no locks. */
    default List<OpenRow> openRows() throws SQLException {
        List<OpenRow> open = new ArrayList<>();
        FenceTable ids = database().fence();
        try (Statement select = database().connection().createStatement()) {
            select.setQueryTimeout(Database.QUERY_TIMEOUT_SECONDS);
            try (ResultSet rows = select.executeQuery(openRowsSql() + " limit " + MAX_ROWS)) {
                while (rows.next()) {
                    open.add(new OpenRow(ids.id(rows.getString(1)), ids.id(rows.getString(2)),
                            BranchState.valueOf(rows.getString(3).toUpperCase(Locale.ROOT)),
                            Duration.ofMillis(rows.getLong(4)), String.valueOf(rows.getString(5))));
                }
            }
        }
        return open;
    }

    /** Holdfast's table: one row for each branch. */
    record Native(ParticipantDatabase database, String table) implements ReservationTable {

        @Override
        public FenceTable layout() {
            return FenceTable.of(database.dialect(), table);
        }

        @Override
        public String openRowsSql() {
            return "select gid, branch_id, state, " + database.nowMillisSql() + " - changed_at_millis, '"
                    + OpenRow.FIRST_BARRIER + "' from "
                    + layout().table()
                    + " where state in ('tried', 'trying', 'cancelling', 'running') order by changed_at_millis";
        }

        @Override
        public String rowsSql(String gid) {
            return "select branch_id, state from " + layout().table() + " where gid = "
                    + database.literal(layout().column(gid));
        }

        @Override
        public String completionSql(OpenRow row, Decision decision) {
            return "update %s set state = '%s', changed_at_millis = %s where gid = %s and branch_id = %s and state = 'tried'"
                    .formatted(
                            layout().table(),
                            (decision == Decision.CONFIRM ? BranchState.CONFIRMED : BranchState.CANCELLED).column(),
                            database.nowMillisSql(), database.literal(layout().column(row.gid())),
                            database.literal(layout().column(row.branchId())));
        }
    }

    /** dtm's table: one row for each operation. */
    record Barrier(ParticipantDatabase database, String table) implements ReservationTable {

        @Override
        public OwnTable layout() {
            return new BarrierTable(database.dialect(), table);
        }

        @Override
        public String openRowsSql() {
            String seconds = database.dialect() == SqlDialect.POSTGRESQL
                    ? "floor(extract(epoch from now() - t.create_time))"
                    : "timestampdiff(second, t.create_time, now())";
            return "select t.gid, t.branch_id, case t.reason when 'try' then 'tried' else t.reason end, " + seconds
                    + " * 1000, t.barrier_id"
                    + withoutPhaseTwo()
                    + " and t.op in ('try', 'action') and t.reason in ('try', 'trying', 'cancelling', 'running')"
                    + " order by t.create_time";
        }

        @Override
        public String rowsSql(String gid) {
            // An operation that has run itself is its own reason. The row of an XA branch becomes visible with its commit, and a rollback
            // inserts it with another reason.
            return "select branch_id, case when trans_type = 'xa' and op = reason then 'confirmed' when trans_type = 'xa' then 'cancelled'"
                    + " when op = 'try' then 'tried' when op = 'confirm' then 'confirmed' when op = 'cancel' then 'cancelled'"
                    + " when op = 'action' then 'acted' else 'compensated' end from " + table + " where gid = "
                    + database.literal(gid)
                    + " and (op = reason or trans_type = 'xa') and op in ('try', 'confirm', 'cancel', 'action', 'compensate', 'rollback')";
        }

        @Override
        public String completionSql(OpenRow row, Decision decision) {
            String operation = decision == Decision.CONFIRM ? "'confirm'" : "'cancel'";
            return "insert into " + table
                    + " (trans_type, gid, branch_id, barrier_id, op, reason, create_time, update_time)"
                    + " select t.trans_type, t.gid, t.branch_id, t.barrier_id, " + operation + ", " + operation
                    + ", now(), now()"
                    + withoutPhaseTwo() + " and t.reason = 'try' and t.gid = " + database.literal(row.gid())
                    + " and t.branch_id = " + database.literal(row.branchId())
                    + " and t.barrier_id = " + database.literal(row.barrierId());
        }

        private String withoutPhaseTwo() {
            return " from " + table + " t where not exists (select 1 from " + table
                    + " e where e.gid = t.gid and e.branch_id = t.branch_id and e.barrier_id = t.barrier_id"
                    + " and e.reason <> 'running' and e.op in ('confirm', 'cancel', 'compensate'))";
        }
    }
}

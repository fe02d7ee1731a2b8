package io.holdfast.move.data;

import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.RowState;
import io.holdfast.router.internal.journal.Statements;
import io.holdfast.router.journal.JournalException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Writes what the check and the guard find. Each change holds only if the row is still as it was. Thread-safe. */
public final class Records {

    private static final int MOST_AT_ONCE = 1_000;
    private static final int MAX_PROBLEM = 200;
    private static final int MAX_SAID = 1_000;
    private static final int MAX_SETTLED = 256;
    private static final int MAX_FLOW = 200;
    /**
     * Selects the entries whose client may still be waiting for an outcome. Without the entry, the library would run a retry under another
     * gid, whereas the proxy searches the engines. A single attempt that is pending is an ordinary asynchronous Saga.
     */
    private static final String AWAITED = "coalesce(told, '') not in ('yes', 'no') and instance <> '" + Journal.ADOPTED
            + "' and coalesce(facts, '') not like '" + Side.CLASS_PREFIX + "%'"
            + " and (coalesce(told, '') <> 'later' or attempts > 1 or left_upstream is not null)";

    private final Database database;
    private final String service;

    public Records(Database database, String service) {
        this.database = database;
        this.service = service;
    }

    /** Runs an update with texts and numbers; returns how many rows it has changed. */
    public int update(String sql, Object... parameters) {
        return new Statements(database, Statements.BACKGROUND_TIMEOUT).update(sql, parameters);
    }

    /** Closes a row with the decision of its engine, unless its client was told something meanwhile. */
    public void close(OpenRow row, RowState state) {
        update("update holdfast_journal set state = ?, problem = null where id = ? and upstream = ? and taken is null"
                + " and state = ? and coalesce(told, '') = ? and coalesce(problem, '') = ?", state.name(), row.id(),
                row.upstream(),
                row.state().name(), Objects.requireNonNullElse(row.told(), ""),
                Objects.requireNonNullElse(row.problem(), ""));
    }

    /** Notes that a row was looked at without a verdict. */
    public void retry(OpenRow row) {
        update("update holdfast_journal set state = 'RETRY_VERIFY' where id = ? and state = 'VERIFYING'", row.id());
    }

    /** Deletes an entry that has no transaction of its own. */
    public void discard(OpenRow row) {
        update("delete from holdfast_journal where id = ? and taken is null", row.id());
    }

    /** Marks a row for manual review. Returns false if it is settled or being taken over. */
    public boolean problem(OpenRow row, String problem) {
        return update("update holdfast_journal set problem = ? where id = ? and settled is null and taken is null",
                Statements.truncated(problem, MAX_PROBLEM), row.id()) == 1;
    }

    /** Takes the call of {@link #problem} back. Returns whether the row still had it. */
    public boolean agree(OpenRow row, String problem) {
        return update("update holdfast_journal set problem = null where id = ? and settled is null and taken is null"
                + " and state = ? and problem = ?", row.id(), row.state().name(), problem) == 1;
    }

    /** Enters a request that began so long ago, so that the gates count it in the window of its begin. */
    public void adopt(String id, String gid, String upstream, long agoMillis) {
        try {
            update("insert into holdfast_journal (id, service, gid, upstream, rules, instance, began_at_millis)"
                    + " values (?, ?, ?, ?, 0, '" + Journal.ADOPTED + "', " + database.now() + " - ?)", id, service,
                    gid, upstream, agoMillis);
        } catch (JournalException e) {
            // Another guard was faster, or the next round tries again.
        }
    }

    /** Notes that a transaction of this flow has begun at the old engine so long ago without the library. */
    public void flow(String flow, long agoMillis) {
        String at = database.now() + " - ?";
        String text = Statements.truncated(flow, MAX_FLOW);
        if (update("update holdfast_flows set last_at_millis = greatest(last_at_millis, " + at
                + ") where service = ? and flow = ?", agoMillis, service, text) == 0) {
            try {
                update("insert into holdfast_flows (last_at_millis, service, flow) values (" + at + ", ?, ?)",
                        agoMillis, service, text);
            } catch (JournalException e) {
                // Another guard was faster.
            }
        }
    }

    /**
     * Closes a row by hand.
     *
     * @param isCommitted what a repeated request hears if its client was told nothing yet
     * @return whether there was such a row
     */
    public boolean settle(String id, String reason, boolean isCommitted) {
        return update(
                "update holdfast_journal set settled = ?, taken = null, state = case when told = 'yes' then 'COMMITTED'"
                        + " when told = 'no' then 'ROLLED_BACK' else ? end"
                        + " where id = ? and service = ?",
                Statements.truncated(reason, MAX_SETTLED),
                (isCommitted ? RowState.COMMITTED : RowState.ROLLED_BACK).name(), id, service) == 1;
    }

    /** Notes a time for rules that were entered by a statement without one. */
    public void date(long revision) {
        update("update holdfast_rules set changed_at_millis = " + database.now()
                + " where service = ? and revision = ? and changed_at_millis is null", service, revision);
    }

    /**
     * Says that a guard is there.
     *
     * @param said why the gates are not good; empty if they are
     */
    public void guard(String said) {
        String now = database.now();
        String text = Statements.truncated(said, MAX_SAID);
        // Without a guard the gates were not judged.
        int changed = update("update holdfast_guard set good_since_millis = case when ? <> '' or " + now
                + " - seen_at_millis > " + GuardMark.GONE_MILLIS + " then " + now
                + " else good_since_millis end, seen_at_millis = " + now + ", said = ? where service = ?", text, text,
                service);
        if (changed == 0) {
            update("insert into holdfast_guard (service, seen_at_millis, good_since_millis, said) values (?, " + now
                    + ", " + now + ", ?)", service, text);
        }
    }

    private record Kind(long rules, String upstream, String told, String reason, int under) {}

    private record Closed(String id, Kind kind) {}

    /**
     * Deletes closed rows that are older, at most 1,000 of each decision, and keeps their sums. Rows with a problem stay for the report, and
     * rows that a takeover moves are all that it knows. Returns how many.
     */
    public int forget(Duration keep) {
        return forget(keep, RowState.COMMITTED) + forget(keep, RowState.ROLLED_BACK);
    }

    /** One state at a time, so that the index gives the order. */
    private int forget(Duration keep, RowState state) {
        return database.within(Statements.BACKGROUND_TIMEOUT, connection -> {
            connection.setAutoCommit(false);
            try {
                long now = Statements.rows(connection, "select " + database.now(), row -> row.getLong(1))
                        .getFirst();
                List<Closed> old = Statements.rows(connection, "select id, rules, upstream, coalesce(told, ''),"
                        + " coalesce(reason, ''), " + Times.sql("took_millis") + " from holdfast_journal"
                        + " where service = ? and state = ? and problem is null and taken is null"
                        + (state == RowState.COMMITTED ? " and not (" + AWAITED + ")" : "")
                        + " and began_at_millis < ? order by began_at_millis limit " + MOST_AT_ONCE + " for update",
                        row -> new Closed(row.getString(1), new Kind(row.getLong(2), row.getString(3), row.getString(4),
                                row.getString(5), (int) Math.min(Integer.MAX_VALUE, Times.millis(row.getInt(6)) + 1))),
                        service, state.name(), now - keep.toMillis());
                Map<Kind, Long> counts = new HashMap<>();
                for (Closed row : old) {
                    counts.merge(row.kind(), 1L, Long::sum);
                    Statements.update(connection, "delete from holdfast_journal where id = ?", row.id());
                }
                for (Map.Entry<Kind, Long> count : counts.entrySet()) {
                    add(connection, count.getKey(), count.getValue());
                }
                connection.commit();
                return old.size();
            } catch (SQLException | RuntimeException e) {
                connection.rollback();
                throw e;
            } finally {
                connection.setAutoCommit(true);
            }
        });
    }

    private void add(Connection connection, Kind kind, long rows) throws SQLException {
        Object[] key = {service, kind.rules(), kind.upstream(), kind.told(), kind.reason(), kind.under()};
        Object[] more = {rows, key[0], key[1], key[2], key[3], key[4], key[5]};
        if (Statements.update(connection,
                "update holdfast_sums set requests = requests + ? where service = ? and rules = ?"
                        + " and upstream = ? and told = ? and reason = ? and under_millis = ?",
                more) == 0) {
            Statements.update(connection, "insert into holdfast_sums (requests, service, rules, upstream, told, reason,"
                    + " under_millis) values (?, ?, ?, ?, ?, ?, ?)", more);
        }
    }
}

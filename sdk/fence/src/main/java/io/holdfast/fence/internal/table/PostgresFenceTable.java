package io.holdfast.fence.internal.table;

import io.holdfast.fence.internal.dialect.SqlDialect;
import io.holdfast.fence.internal.dialect.SynchronousCommit;
import io.holdfast.fence.internal.jdbc.Sql;
import io.holdfast.fence.internal.state.BranchState;
import io.holdfast.fence.internal.state.Call;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The statements for PostgreSQL.
 * <p>
 * The upsert waits for another transaction that has locked the same key. At REPEATABLE READ and above it fails with 40001 if that
 * transaction committed after ours took its snapshot. Then nothing was decided, and the call has to be repeated in a new transaction.
 */
public final class PostgresFenceTable extends FenceTable {
    private final String createSql;
    private final String upsertSql;
    private final String insertIfAbsentSql;
    private final String confirmIfTriedSql;
    private final Map<BranchState, String> completeSql = new EnumMap<>(BranchState.class);

    PostgresFenceTable(String table) {
        super(SqlDialect.POSTGRESQL, table, "cast(extract(epoch from clock_timestamp()) * 1000 as bigint)");
        upsertSql = "insert into " + table + " as f " + COLUMNS + " values (?, ?, ?, 0, ?)"
                + " on conflict (gid, branch_id) do update set met = f.met + 1 returning met, state, "
                + SynchronousCommit.EXPRESSION;
        for (BranchState next : BranchState.values()) {
            // A literal, because ShardingSphere does not bind parameters in this clause.
            completeSql.put(next, "insert into " + table + " as f " + COLUMNS + " values (?, ?, ?, 0, ?)"
                    + " on conflict (gid, branch_id) do update set state = '" + next.column() + "',"
                    + " changed_at_millis = excluded.changed_at_millis where f.state = excluded.state returning state, "
                    + SynchronousCommit.EXPRESSION);
        }
        insertIfAbsentSql = insertSql + " on conflict (gid, branch_id) do nothing";
        // The expression keeps the planner from the index by age.
        confirmIfTriedSql = "update " + table + " set state = '" + BranchState.CONFIRMED.column()
                + "', changed_at_millis = ? where gid = ? and branch_id = ? and state || '' = '"
                + BranchState.TRIED.column() + "' and met < " + MET_OF_INTENT;
        createSql = createSql(table);
    }

    /**
     * "create index if not exists" waits for all writers of the table and blocks later ones, even if the index exists; so this checks
     * first. "create table if not exists" fails if another session is creating the same table; so an advisory lock makes the sessions wait
     * for each other.
     */
    private static String createSql(String table) {
        int dot = table.indexOf('.');
        String schema = dot < 0 ? "quote_ident(current_schema())" : "'" + table.substring(0, dot) + "'";
        return """
                do $$ begin
                  if to_regclass(%1$s || '.%2$s_by_age') is null and pg_advisory_xact_lock(hashtext('%2$s')) is not null then
                    create table if not exists %3$s (
                      gid varchar(128) not null,
                      branch_id varchar(128) not null,
                      state varchar(16) not null,
                      met integer not null,
                      changed_at_millis bigint not null,
                      primary key (gid, branch_id)
                    );
                    create index if not exists %2$s_by_age on %3$s (state, changed_at_millis);
                  end if;
                end $$ language plpgsql;"""
                .formatted(schema, table.substring(dot + 1), table);
    }

    @Override
    public List<String> createSql() {
        return List.of(createSql);
    }

    @Override
    public List<String> statements() {
        return List.of(upsertSql, lockSql, updateSql, expiredSql, deleteSql);
    }

    @Override
    public boolean complete(Connection connection, Call call, BranchState next, long nowMillis)
            throws SQLException {
        return replace(connection, call, BranchState.RUNNING, next, nowMillis);
    }

    /**
     * An upsert, because an update takes a predicate lock on an index page at SERIALIZABLE, and unrelated Trys would then abort each other.
     * If the row is missing, the inserted one is rolled back with the transaction.
     */
    public boolean replace(Connection connection, Call call, BranchState present, BranchState next, long nowMillis)
            throws SQLException {
        return next.column().equals(
                Sql.text(connection, Objects.requireNonNull(completeSql.get(next)), values(call, present, nowMillis)));
    }

    @Override
    public @Nullable BranchState insertOrLock(Connection connection, Call call, BranchState opening,
            long nowMillis) throws SQLException {
        Row row = Sql.first(connection, upsertSql, FenceTable::rowOf, values(call, opening, nowMillis));
        if (row == null) {
            throw new IllegalStateException("the upsert returned no row for " + call);
        }
        return row.before();
    }

    /** Cheaper than the upsert, but it neither locks an existing row nor applies {@link SynchronousCommit}. */
    public boolean insertIfAbsent(Connection connection, Call call, BranchState state, long nowMillis)
            throws SQLException {
        return Sql.update(connection, insertIfAbsentSql, values(call, state, nowMillis)) == 1;
    }

    /** As {@link #confirm}, without {@link SynchronousCommit}. */
    public boolean confirmIfTried(Connection connection, Call call, long nowMillis) throws SQLException {
        return Sql.update(connection, confirmIfTriedSql, nowMillis, call.gid(), call.branchId()) == 1;
    }
}

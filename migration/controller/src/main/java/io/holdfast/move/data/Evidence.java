package io.holdfast.move.data;

import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.RowState;
import io.holdfast.router.internal.journal.Statements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the journal of a service. Times are milliseconds of its database's clock. They are parameters, because PostgreSQL uses no index for a
 * comparison with its own clock. Thread-safe.
 */
public final class Evidence {

    private static final Duration LONG_LIMIT = Duration.ofHours(1);
    private static final List<String> OPEN = List.of("WRITING", "VERIFYING", "RETRY_VERIFY");
    private static final List<String> ALL = List.of("WRITING", "VERIFYING", "RETRY_VERIFY", "COMMITTED", "ROLLED_BACK");
    private static final String ALL_STATES = in(ALL);
    private static final String ROW = "select id, gid, upstream, left_upstream, state, told, reason, facts,"
            + " %s - began_at_millis as age, problem, taken from holdfast_journal where service = ? ";
    private static final String WAITING = "problem is not null and settled is null";
    private static final String PROXIED = "coalesce(facts, '') like '" + Side.CLASS_PREFIX + "%'";
    private static final String UNDECIDED = "state = 'WRITING' and began_at_millis < ?";
    /** Excludes transactions that the engine accepted from the proxy: their clients decide how long they run. */
    private static final String FAILED = "told = 'unknown' or " + UNDECIDED + " and not (" + PROXIED
            + " and told is not null)";
    private static final long PATIENCE_MILLIS = 10_000;
    /** The last request by older rules comes soon after a change, or its process does not follow the new ones. */
    private static final long SWITCH_MILLIS = 60_000;
    /** So many rows of each state are searched for the last requests of a side that gets few. */
    private static final int MOST_SEARCHED = 50_000;

    private final Database database;
    private final String service;
    private final Statements sql;

    public Evidence(Database database, String service) {
        this(database, service, Statements.BACKGROUND_TIMEOUT);
    }

    private Evidence(Database database, String service, Duration limit) {
        this.database = database;
        this.service = service;
        this.sql = new Statements(database, limit);
    }

    /** The same with time to read every row. */
    public Evidence patient() {
        return new Evidence(database, service, LONG_LIMIT);
    }

    private static String in(List<String> states) {
        return "state in ('" + String.join("', '", states) + "')";
    }

    /** Returns the statements for other queries. */
    public Statements sql() {
        return sql;
    }

    /** Returns whether a query that the user has written yields a row. */
    public boolean hasRow(String text) {
        return database.within(sql.timeout(), connection -> {
            try (PreparedStatement query = connection.prepareStatement(text)) {
                query.setQueryTimeout((int) sql.timeout().toSeconds());
                query.setMaxRows(1);
                try (ResultSet row = query.executeQuery()) {
                    return row.next();
                }
            }
        });
    }

    /**
     * A query for each state, so that the index gives the order.
     *
     * @param select without its end
     */
    private static String eachState(List<String> states, String select, String order, int most) {
        return states.stream().map(state -> "(" + select + " and state = '" + state + "' order by began_at_millis"
                + order + " limit " + most + ")").collect(Collectors.joining(" union all "));
    }

    /** The present time of the database. */
    public long now() {
        return sql.nowMillis();
    }

    /** How many requests of an upstream have come since then, counted up to a number. */
    public long count(String upstream, long from, int most) {
        return sql.number(
                "select count(*) from (select 1 as one from holdfast_journal where service = ? and " + ALL_STATES
                        + " and upstream = ? and began_at_millis >= ? limit " + most + ") counted",
                service, upstream, from);
    }

    /** When the last requests of an upstream came, the newest first. */
    public List<Long> newest(String upstream, int count, long from) {
        return sql.rows(
                "select began_at_millis from (" + eachState(ALL, "select began_at_millis, upstream, instance from"
                        + " holdfast_journal where service = ? and began_at_millis > ?", " desc", MOST_SEARCHED)
                        + ") newest where upstream = ? and instance <> '" + Journal.ADOPTED
                        + "' order by began_at_millis desc limit " + count,
                row -> row.getLong(1),
                Stream.concat(ALL.stream().flatMap(state -> Stream.of(service, from)), Stream.of(upstream)).toArray());
    }

    private record Count(String upstream, String left, boolean isFailed, boolean isUndecided, int bucket,
            String requestClass, long rows) {}

    /** The requests of each upstream that came after the first time, up to the second. */
    public Map<String, Side> sides(long from, long to) {
        long overdue = now() - PATIENCE_MILLIS;
        List<Count> counts = sql.rows(
                "select upstream, coalesce(left_upstream, ''), case when " + FAILED + " then 1 else 0 end,"
                        + " case when " + UNDECIDED + " then 1 else 0 end, " + Times.sql("took_millis")
                        + ", case when " + PROXIED
                        + " then facts else '' end, count(*) from holdfast_journal where service = ? and " + ALL_STATES
                        + " and began_at_millis > ? and began_at_millis <= ? and instance <> '" + Journal.ADOPTED
                        + "' group by 1, 2, 3, 4, 5, 6",
                row -> new Count(row.getString(1), row.getString(2), row.getInt(3) == 1, row.getInt(4) == 1,
                        row.getInt(5), row.getString(6), row.getLong(7)),
                overdue, overdue, service, from, to);
        Map<String, Side> sides = new HashMap<>();
        for (Count count : counts) {
            sides.merge(count.upstream(), side(count).inClass(count.requestClass()), Side::plus);
            if (!count.left().isEmpty()) {
                sides.merge(count.left(), new Side(count.left(), 0, 0, 0, count.rows(), new TreeMap<>()), Side::plus);
            }
        }
        return sides;
    }

    private static Side side(Count count) {
        return new Side(count.upstream(), count.rows(), count.isFailed() ? count.rows() : 0,
                count.isUndecided() ? count.rows() : 0, 0, Times.of(count.bucket(), count.rows()));
    }

    /** The requests of an upstream whose rows were deleted. */
    public Side deleted(String upstream) {
        return sql.rows("select told, under_millis, sum(requests) from holdfast_sums where service = ? and upstream = ?"
                + " and rules > 0 group by told, under_millis",
                row -> new Side(upstream, row.getLong(3), row.getString(1).equals("unknown") ? row.getLong(3) : 0, 0, 0,
                        Times.of(Times.bucketUnder(row.getInt(2)), row.getLong(3))),
                service, upstream).stream().reduce(Side.empty(upstream), Side::plus);
    }

    /** Processes with requests since then. */
    public List<Instance> instances(long from) {
        return sql.rows(
                "select instance, max(rules), count(*) from holdfast_journal where service = ? and " + ALL_STATES
                        + " and began_at_millis > ? and instance <> '" + Journal.ADOPTED
                        + "' group by instance order by 1",
                row -> new Instance(row.getString(1), row.getLong(2), row.getLong(3)), service, from);
    }

    /**
     * How copies on the stage have ended.
     *
     * @param compared those of which both answers are known
     * @param differ   those that ended in another way than their originals
     */
    public record Copies(long compared, long differ) {}

    /** The copies of the last requests since then, without those whose reason is contested. */
    public Copies copies(long from, List<String> contested) {
        List<Object> parameters = new ArrayList<>();
        ALL.forEach(state -> parameters.addAll(List.of(service, from)));
        parameters.addAll(contested);
        parameters.addAll(contested);
        String others = contested.isEmpty()
                ? ""
                : " and coalesce(reason, '') not in (?" + ", ?".repeat(contested.size() - 1)
                        + ") and coalesce(shadow_reason, '') not in (?" + ", ?".repeat(contested.size() - 1) + ")";
        return sql.rows("select count(*), coalesce(sum(case when shadow_told <> told or coalesce(shadow_facts, '') <>"
                + " coalesce(facts, '') then 1 else 0 end), 0) from (" + eachState(ALL, "select told, reason, facts,"
                        + " shadow_told, shadow_reason, shadow_facts from holdfast_journal where service = ?"
                        + " and began_at_millis > ?", " desc", MOST_SEARCHED)
                + ") newest where told in ('yes', 'no') and shadow_told is not null" + others,
                row -> new Copies(row.getLong(1), row.getLong(2)), parameters.toArray()).getFirst();
    }

    /** Returns whether the journal has requests, and none of them used dtm's protocol through the proxy. */
    public boolean hasOnlyLibraryRequests() {
        String exists = "select 1 from holdfast_journal where service = ? and rules > 0";
        return sql.number(exists + " limit 1", service) == 1
                && patient().sql.number(exists + " and " + PROXIED + " limit 1", service) == 0;
    }

    /** Returns a sample of the gids that began on an upstream in a period. IDs are hashes, so their order is unbiased. */
    public List<String> gids(String upstream, long from, long to, int limit) {
        // Ordering by the bare key would let the database scan the whole table through its primary index.
        return sql.rows("select gid from holdfast_journal where service = ? and " + ALL_STATES
                + " and upstream = ? and began_at_millis > ? and began_at_millis <= ? order by reverse(id) limit "
                + limit,
                row -> row.getString(1), service, upstream, from, to);
    }

    /** Counts the TCC and XA transactions that the proxy prepared in a period, and that committed although it saw no submit. */
    public long submittedDirectly(long from, long to) {
        return sql.number(
                "select count(*) from holdfast_journal where service = ? and state = 'COMMITTED' and told = 'later'"
                        + " and facts in (?, ?, ?, ?) and settled is null and began_at_millis > ? and began_at_millis <= ?",
                service, Side.CLASS_PREFIX + "tcc", Side.CLASS_PREFIX + "xa", Side.CLASS_PREFIX + "tcc+wait",
                Side.CLASS_PREFIX + "xa+wait", from, to);
    }

    /** How many requests came without the library since then. A takeover enters its rows when it runs, so they do not count. */
    public long adopted(long from) {
        return sql.number("select count(*) from holdfast_journal where service = ? and " + ALL_STATES
                + " and began_at_millis > ? and instance = '" + Journal.ADOPTED
                + "' and taken is null and left_upstream is null", service, from);
    }

    /**
     * Rows that wait for a person.
     *
     * @param ofUpstream those whose requests began on one upstream, so not those that it took over
     */
    public record Mismatches(long all, long ofUpstream) {}

    /** How many rows wait for a person. */
    public Mismatches mismatches(String upstream) {
        return sql.rows("select count(*), coalesce(sum(case when upstream = ? and left_upstream is null"
                + " or left_upstream = ? then 1 else 0 end), 0) from holdfast_journal where service = ? and " + WAITING,
                row -> new Mismatches(row.getLong(1), row.getLong(2)), upstream, upstream, service).getFirst();
    }

    /** Rows that wait for a person. */
    public List<OpenRow> problems(int most) {
        return sql.rows(ROW.formatted(database.now()) + "and " + WAITING + " order by began_at_millis limit " + most,
                Evidence::row, service);
    }

    /** Rows that are open, the oldest first. */
    public List<OpenRow> open(int most) {
        return sql.rows(
                "select * from (" + eachState(OPEN, ROW.formatted(database.now()) + "and taken is null", "", most)
                        + ") oldest order by age desc limit " + most,
                Evidence::row,
                OPEN.stream().map(state -> service)
                        .toArray());
    }

    /** Open rows of each upstream. */
    public Map<String, Long> openByUpstream() {
        Map<String, Long> open = new TreeMap<>();
        sql.rows("select upstream, count(*) from holdfast_journal where service = ? and " + in(OPEN)
                + " group by upstream", row -> open.put(row.getString(1), row.getLong(2)), service);
        return open;
    }

    /** The gids of requests that a takeover has begun to move from an upstream. Without the index on {@code taken}, it reads every row. */
    public List<String> taken(String upstream) {
        return patient().sql.rows("select gid from holdfast_journal where service = ? and taken is not null"
                + " and upstream = ?", row -> row.getString(1), service, upstream);
    }

    /** The row with an id; null if there is none. */
    public @Nullable OpenRow find(String id) {
        return sql.first(ROW.formatted(database.now()) + "and id = ?", Evidence::row, service, id).orElse(null);
    }

    /** Those of the ids that have a row. */
    public List<OpenRow> findAll(List<String> ids) {
        List<Object> parameters = new ArrayList<>(List.of(service));
        parameters.addAll(ids);
        return ids.isEmpty()
                ? List.of()
                : sql.rows(ROW.formatted(database.now()) + "and id in (?" + ", ?".repeat(ids.size() - 1) + ")",
                        Evidence::row, parameters.toArray());
    }

    private static OpenRow row(ResultSet row) throws SQLException {
        return new OpenRow(row.getString(1), row.getString(2), row.getString(3), row.getString(4),
                RowState.valueOf(row.getString(5)), row.getString(6), row.getString(7), row.getString(8),
                row.getLong(9), row.getString(10), row.getString(11) != null);
    }

    /**
     * How long after a change the last request was fixed by older rules, in milliseconds. Negative if none has come by the new ones yet.
     */
    public long switchMillis(long revision, long changedAt) {
        long byNew = sql.number("select count(*) from (select 1 as one from holdfast_journal where service = ? and "
                + ALL_STATES + " and began_at_millis >= ? and rules >= ? limit 1) found", service, changedAt - 1_000,
                revision);
        if (byNew == 0) {
            return -1;
        }
        long last = sql.number("select coalesce(max(began_at_millis), 0) from holdfast_journal where service = ? and "
                + ALL_STATES + " and began_at_millis >= ? and began_at_millis < ? and rules < ? and instance <> '"
                + Journal.ADOPTED + "'", service, changedAt, changedAt + SWITCH_MILLIS, revision);
        return Math.max(0, last - changedAt);
    }

    /** What the guards remember. */
    public GuardMark guard() {
        List<GuardMark> marks = sql.rows("select " + database.now() + " - seen_at_millis, " + database.now()
                + " - good_since_millis, coalesce(said, '') from holdfast_guard where service = ?",
                row -> new GuardMark(row.getLong(1), row.getLong(2), row.getString(3)), service);
        return marks.isEmpty() ? GuardMark.NONE : marks.getFirst();
    }

    /** A flow of the old engine, and how long ago it has begun last without the library. */
    public record Flow(String path, long agoMillis) {}

    /** The flows that came without the library since the move began. */
    public List<Flow> flowsWithoutLibrary() {
        return sql.rows("select flow, " + database.now() + " - last_at_millis from holdfast_flows where service = ?"
                + " and last_at_millis >= (select min(changed_at_millis) from holdfast_rules where service = ?)"
                + " order by flow", row -> new Flow(row.getString(1), row.getLong(2)), service, service);
    }
}

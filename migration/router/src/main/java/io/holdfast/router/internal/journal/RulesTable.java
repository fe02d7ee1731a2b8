package io.holdfast.router.internal.journal;

import io.holdfast.router.journal.JournalException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The revisions of a service's rules, of which the latest is active. Each change is a new row, so only one of two concurrent writers wins.
 * Also serves a table of {@link UntypedRows}. Thread-safe.
 */
public final class RulesTable {

    private static final String COLUMNS = "select revision, document, etcd, changed_by, reason, changed_at_millis,"
            + " case when settings is null then 0 else 1 end from holdfast_rules where service = ? ";
    /** The SQLSTATE class of access rule violations. */
    private static final String ACCESS_DENIED = "42";
    private static final int MAX_HISTORY_ROWS = 200;
    private static final int MAX_BY = 64;
    private static final int MAX_REASON = 256;

    /** The result of {@link #recordEtcd}. */
    public enum Update {
        DONE, CONFLICT, NOT_PERMITTED
    }

    private final Statements sql;
    private final String service;
    /** Cached, because a rollback that takes longer than a competing writer would lose every attempt. */
    private volatile @Nullable Boolean hasTypedColumns;

    public RulesTable(Database database, String service) {
        this.sql = new Statements(database);
        this.service = service;
    }

    /** Returns the latest row. */
    public RulesRow latest() {
        return before(Long.MAX_VALUE);
    }

    /** Returns the row before a revision; {@link RulesRow#NONE} if that is the first one. */
    public RulesRow before(long revision) {
        return sql.first(COLUMNS + "and revision < ? order by revision desc limit 1", RulesTable::row, service,
                revision).orElse(RulesRow.NONE);
    }

    /** Returns the document of a revision; empty for revision 0. */
    public String document(long revision) {
        return before(revision + 1).document();
    }

    private static RulesRow row(ResultSet row) throws SQLException {
        // The documented rollback statement sets neither.
        String by = row.getString(4);
        String reason = row.getString(5);
        return new RulesRow(row.getLong(1), row.getString(2), row.getString(3), by == null ? "SQL" : by,
                reason == null ? "" : MarkedReason.parse(reason, row.getString(3)).reason(), row.getLong(6),
                row.getInt(7) == 1);
    }

    public long latestNumber() {
        return sql.number("select max(revision) from holdfast_rules where service = ?", service);
    }

    /** Returns a consistent view of the latest rows, newest first. */
    public List<Revision> revisions() {
        return sql.rows("select revision, coalesce(changed_by, ''), coalesce(reason, ''), changed_at_millis, etcd,"
                + " case when settings is null then 0 else 1 end, "
                + (isTyped() ? "origin, etcd_fingerprint, idle_since_millis" : "null")
                + " from holdfast_rules where service = ? order by revision desc limit " + MAX_HISTORY_ROWS,
                RulesTable::revision, service);
    }

    private static Revision revision(ResultSet row) throws SQLException {
        String origin = row.getString(7);
        Revision untyped = UntypedRows.decode(row.getLong(1), row.getString(2), row.getString(3), row.getLong(4),
                row.getString(5), row.getInt(6) == 1);
        if (origin == null) {
            return untyped;
        }
        // An earlier router may have marked a typed row.
        String fingerprint = row.getString(8);
        return new Revision(untyped.number(), Origin.parse(origin), untyped.reason(), untyped.changedAtMillis(),
                untyped.etcd(), fingerprint.isEmpty() ? untyped.etcdFingerprint() : fingerprint, row.getLong(9));
    }

    /** Returns the settings that were stored last. */
    public Optional<String> settings() {
        return sql.first("select settings from holdfast_rules where service = ? and settings is not null"
                + " order by revision desc limit 1", row -> row.getString(1), service);
    }

    /**
     * Enters a revision.
     *
     * @param after the revision that it replaces
     * @return false if another one was entered meanwhile
     */
    public boolean enter(long after, Change change) {
        boolean isTyped = isTyped();
        String reason = isTyped
                ? change.reason()
                : new MarkedReason(change.reason(), change.etcdFingerprint()).stored();
        List<@Nullable Object> values = new ArrayList<>();
        Collections.<@Nullable Object>addAll(values, service, after + 1, change.document(),
                change.settings(), change.etcd(), Statements.truncated(change.by(), MAX_BY),
                Statements.truncated(reason, MAX_REASON));
        if (isTyped) {
            values.addAll(List.of(change.origin().stored(), change.etcdFingerprint(), change.idleSinceMillis()));
        }
        return sql.insertIfAbsent(
                "insert into holdfast_rules (changed_at_millis, service, revision, document, settings, etcd,"
                        + " changed_by, reason" + (isTyped ? ", origin, etcd_fingerprint, idle_since_millis" : "")
                        + ") values (" + sql.database().now() + ", ?".repeat(values.size()) + ")",
                values.toArray());
    }

    /** Records what etcd holds in a row, unless another process has done so since the row was read. */
    public Update recordEtcd(Revision row, String position, String fingerprint) {
        boolean isTyped = isTyped();
        if (!isTyped && row.origin() == Origin.FINISH) {
            // Earlier proxies cannot read this row once it has a mark.
            return Update.NOT_PERMITTED;
        }
        List<Object> values = new ArrayList<>(isTyped
                ? List.of(row.origin().stored(), fingerprint, row.idleSinceMillis())
                : List.of(new MarkedReason(row.reason(), fingerprint).stored()));
        values.addAll(List.of(position, service, row.number(), Objects.requireNonNullElse(row.etcd(), "")));
        try {
            return sql.update("update holdfast_rules set "
                    + (isTyped ? "origin = ?, etcd_fingerprint = ?, idle_since_millis = ?" : "reason = ?")
                    + ", etcd = ? where service = ? and revision = ? and coalesce(etcd, '') = ?",
                    values.toArray()) == 1 ? Update.DONE : Update.CONFLICT;
        } catch (JournalException e) {
            if (e.getCause() instanceof SQLException cause
                    && String.valueOf(cause.getSQLState()).startsWith(ACCESS_DENIED)) {
                return Update.NOT_PERMITTED;
            }
            throw e;
        }
    }

    private boolean isTyped() {
        Boolean known = hasTypedColumns;
        if (known == null) {
            known = sql.database().run(RulesTable::hasOriginColumn);
            hasTypedColumns = known;
        }
        return known;
    }

    private static boolean hasOriginColumn(Connection connection) throws SQLException {
        try (Statement query = connection.createStatement();
                ResultSet none = query.executeQuery("select * from holdfast_rules where 1 = 0")) {
            ResultSetMetaData columns = none.getMetaData();
            for (int i = 1; i <= columns.getColumnCount(); i++) {
                if (columns.getColumnName(i).equalsIgnoreCase("origin")) {
                    return true;
                }
            }
            return false;
        }
    }
}

package io.holdfast.router.internal.journal;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests of one service: where each is fixed, and what its client was told. Thread-safe. */
public final class Journal {

    /** The reason for a failure that a later outcome does not overwrite: the abort that it causes is no business rejection. */
    public static final String STEP_FAILED = "engine_failed_step";
    /** The instance name in the entries of requests that bypassed the router, or whose entries the database had lost. */
    public static final String ADOPTED = "adopted";

    /** A note from the proxy, whose facts start with "@", also reopens an entry that was closed as lost. */
    private static final String TOLD = """
            update holdfast_journal set told = ?, reason = ?, facts = ?, took_millis = ?,
              state = case when ? in ('yes', 'no') or (? like '@%%' and state = 'ROLLED_BACK' and settled is null)
                then 'VERIFYING' else state end
              where id = ? and upstream = ? and taken is null and coalesce(told, '') not in ('yes', 'no')
            and coalesce(reason, '') <> '%s'""".formatted(STEP_FAILED);
    private static final String SHADOW = """
            update holdfast_journal set shadow_told = ?, shadow_reason = ?, shadow_facts = ?, shadow_millis = ?
              where id = ?""";
    private static final String CHANGE_OVER = """
            update holdfast_journal set left_upstream = upstream, upstream = ?, gid = ?
              where id = ? and upstream = ? and attempts = 1 and state = 'WRITING' and taken is null""";
    private static final String CLOSED = """
            insert into holdfast_journal
              (id, service, gid, upstream, rules, instance, began_at_millis, state, told, reason)
              values (?, ?, ?, ?, ?, ?, %s, 'ROLLED_BACK', 'no', ?)""";

    private final Database database;
    private final Statements sql;
    private final String service;
    private final String instance;

    /** @param instance names this process */
    public Journal(Database database, String service, String instance) {
        this.database = database;
        this.sql = new Statements(database);
        this.service = service;
        this.instance = instance;
    }

    /**
     * Where a new request is to go.
     *
     * @param left  the upstream that is passed over because it does not answer; null for none
     * @param rules the revision that has decided
     * @param seen  the newest revision that was read: larger than {@code rules} if this process cannot follow the newest document
     */
    public record Fixing(String id, String gid, String upstream, @Nullable String left, long rules, long seen) {}

    /**
     * Fixes a new request, or counts another attempt of one that is fixed.
     *
     * @return null if there are newer rules: read them and fix again
     */
    public @Nullable Row fix(Fixing fixing) {
        String id = fixing.id();
        @Nullable
        Object[] values = {id, service, fixing.gid(), fixing.upstream(), fixing.left(), fixing.rules(), instance,
                service, fixing.seen()};
        Dialect dialect = database.dialect();
        List<Row> rows = database.run(connection -> {
            if (dialect != Dialect.MYSQL) {
                return Statements.rows(connection, dialect.fix(), row -> row(id, row), values);
            }
            return Statements.update(connection, dialect.fix(), values) == 0
                    ? List.of()
                    : Statements.rows(connection, dialect.fixed(), row -> row(id, row), id);
        });
        return rows.isEmpty() ? null : rows.get(0);
    }

    /** The row of a request; null if there is none. */
    public @Nullable Row find(String id) {
        return sql.first(database.dialect().found(), row -> row(id, row), id).orElse(null);
    }

    /** Returns the entry of a gid; null if there is none, or another gid has its key. */
    public @Nullable Row findByGid(String gid) {
        Row row = find(JournalId.ofGid(gid));
        return row != null && row.gid().equals(gid) ? row : null;
    }

    private static Row row(String id, ResultSet row) throws SQLException {
        return new Row(id, row.getString(1), row.getString(2), row.getInt(3), RowState.valueOf(row.getString(4)),
                row.getString(5), row.getString(6), row.getString(7) != null, row.getLong(8));
    }

    /**
     * Moves a request to another upstream, if this attempt is the only one.
     *
     * @return false if it is not
     */
    public boolean changeOver(String id, String from, String to, String gid) {
        return sql.update(CHANGE_OVER, to, gid, id, from) == 1;
    }

    /** Forgets an attempt that has done nothing. */
    public void withdraw(String id) {
        sql.update("update holdfast_journal set attempts = attempts - 1 where id = ? and attempts > 1", id);
    }

    /**
     * Notes what a client is told, before it is told.
     *
     * @param isOnlyAttempt whether it may be said only if no other attempt was made
     * @return false if the row says something else already, is taken, or another attempt was made
     */
    public boolean tell(Note note, boolean isOnlyAttempt) {
        return sql.update(TOLD + (isOnlyAttempt ? " and attempts = 1" : ""), values(note)) == 1;
    }

    /** Notes what clients were told. */
    void tell(List<Note> notes) {
        database.run(connection -> {
            try (PreparedStatement told = connection.prepareStatement(TOLD);
                    PreparedStatement shadow = connection.prepareStatement(SHADOW)) {
                // In one order everywhere: PostgreSQL locks the rows of a batch until its end.
                for (Note note : notes.stream().sorted(Comparator.comparing(Note::id)).toList()) {
                    PreparedStatement update = note.shadow() ? shadow : told;
                    Statements.bind(update, values(note));
                    update.addBatch();
                }
                told.executeBatch();
                return shadow.executeBatch();
            }
        });
    }

    private static @Nullable Object[] values(Note note) {
        String reason = note.reason().isEmpty() ? null : note.reason();
        String facts = note.facts().isEmpty() ? null : note.facts();
        int millis = (int) Math.min(Integer.MAX_VALUE, note.tookMillis());
        return note.shadow()
                ? new @Nullable Object[]{note.told(), reason, facts, millis, note.id()}
                : new @Nullable Object[]{note.told(), reason, facts, millis, note.told(), note.facts(), note.id(),
                        note.upstream()};
    }

    /**
     * Enters a request that never came as closed, so that a late attempt is refused.
     *
     * @return false if there is a row meanwhile
     */
    public boolean close(Fixing never, String reason) {
        return sql.insertIfAbsent(CLOSED.formatted(database.now()), never.id(), service, never.gid(), never.upstream(),
                never.rules(), instance, reason);
    }
}

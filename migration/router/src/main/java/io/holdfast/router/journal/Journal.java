package io.holdfast.router.journal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one service: where each is fixed, and what its client was told. Thread-safe.
 *
 * @deprecated Not intended for applications. Use {@code Router} to record and query requests.
 */
@Deprecated
public final class Journal {

    /** The reason for a failure that a later outcome does not overwrite: the abort that it causes is no business rejection. */
    public static final String STEP_FAILED = "engine_failed_step";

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
    private final String service;
    private final String instance;

    /** @param instance names this process */
    public Journal(Database database, String service, String instance) {
        this.database = database;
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
        return database.run(connection -> {
            try (PreparedStatement insert = connection.prepareStatement(database.dialect().fix())) {
                insert.setString(1, fixing.id());
                insert.setString(2, service);
                insert.setString(3, fixing.gid());
                insert.setString(4, fixing.upstream());
                insert.setString(5, fixing.left());
                insert.setLong(6, fixing.rules());
                insert.setString(7, instance);
                insert.setString(8, service);
                insert.setLong(9, fixing.seen());
                if (database.dialect() == Dialect.MYSQL) {
                    return insert.executeUpdate() == 0
                            ? null
                            : find(connection, fixing.id(), Dialect.MYSQL.fixed());
                }
                try (ResultSet row = insert.executeQuery()) {
                    return row.next() ? row(fixing.id(), row) : null;
                }
            }
        });
    }

    /** The row of a request; null if there is none. */
    public @Nullable Row find(String id) {
        return database.run(connection -> find(connection, id, database.dialect().found()));
    }

    private static @Nullable Row find(Connection connection, String id, String sql) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(sql)) {
            query.setString(1, id);
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? row(id, row) : null;
            }
        }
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
        return database.run(connection -> {
            try (PreparedStatement update = connection.prepareStatement(CHANGE_OVER)) {
                update.setString(1, to);
                update.setString(2, gid);
                update.setString(3, id);
                update.setString(4, from);
                return update.executeUpdate() == 1;
            }
        });
    }

    /** Forgets an attempt that has done nothing. */
    public void withdraw(String id) {
        database.run(connection -> {
            try (PreparedStatement update = connection.prepareStatement(
                    "update holdfast_journal set attempts = attempts - 1 where id = ? and attempts > 1")) {
                update.setString(1, id);
                return update.executeUpdate();
            }
        });
    }

    /**
     * Notes what a client is told, before it is told.
     *
     * @param isOnlyAttempt whether it may be said only if no other attempt was made
     * @return false if the row says something else already, is taken, or another attempt was made
     */
    public boolean tell(Note note, boolean isOnlyAttempt) {
        return database.run(connection -> {
            try (PreparedStatement update = connection
                    .prepareStatement(TOLD + (isOnlyAttempt ? " and attempts = 1" : ""))) {
                fill(update, note);
                return update.executeUpdate() == 1;
            }
        });
    }

    /** Notes what clients were told. */
    void tell(List<Note> notes) {
        database.run(connection -> {
            try (PreparedStatement told = connection.prepareStatement(TOLD);
                    PreparedStatement shadow = connection.prepareStatement(SHADOW)) {
                // In one order everywhere: PostgreSQL locks the rows of a batch until its end.
                for (Note note : notes.stream().sorted(Comparator.comparing(Note::id)).toList()) {
                    PreparedStatement update = note.shadow() ? shadow : told;
                    fill(update, note);
                    update.addBatch();
                }
                told.executeBatch();
                return shadow.executeBatch();
            }
        });
    }

    private static void fill(PreparedStatement update, Note note) throws SQLException {
        update.setString(1, note.told());
        update.setString(2, note.reason().isEmpty() ? null : note.reason());
        update.setString(3, note.facts().isEmpty() ? null : note.facts());
        update.setInt(4, (int) Math.min(Integer.MAX_VALUE, note.tookMillis()));
        if (note.shadow()) {
            update.setString(5, note.id());
            return;
        }
        update.setString(5, note.told());
        update.setString(6, note.facts());
        update.setString(7, note.id());
        update.setString(8, note.upstream());
    }

    /**
     * Enters a request that never came as closed, so that a late attempt is refused.
     *
     * @return false if there is a row meanwhile
     */
    public boolean close(Fixing never, String reason) {
        return database.run(connection -> {
            try (PreparedStatement insert = connection
                    .prepareStatement(CLOSED.formatted(database.dialect().now))) {
                insert.setString(1, never.id());
                insert.setString(2, service);
                insert.setString(3, never.gid());
                insert.setString(4, never.upstream());
                insert.setLong(5, never.rules());
                insert.setString(6, instance);
                insert.setString(7, reason);
                insert.executeUpdate();
                return true;
            } catch (SQLException e) {
                if (isDuplicate(e)) {
                    return false;
                }
                throw e;
            }
        });
    }

    /** Whether a row could not be entered because its key is there. */
    static boolean isDuplicate(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return state.equals("23505") || state.equals("23000") && (e.getErrorCode() == 1062 || e.getErrorCode() == 0);
    }

    /** Sets a text, or null. */
    static void setText(PreparedStatement statement, int index, @Nullable String text) throws SQLException {
        if (text == null) {
            statement.setNull(index, Types.VARCHAR);
        } else {
            statement.setString(index, text);
        }
    }
}

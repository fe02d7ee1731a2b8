package io.holdfast.move.takeover;

import io.holdfast.migration.dtm.DtmSnapshot;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.Statements;
import io.holdfast.router.journal.JournalException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/** The journal's copies of the transactions that are being taken over. dtm on Redis or BoltDB deletes a transaction some time after its stop. Thread-safe. */
public final class TakeoverCopies {

    private final Database database;
    private final Statements sql;
    private boolean hasTable;

    public TakeoverCopies(Database database) {
        this.database = database;
        this.sql = new Statements(database, Statements.BACKGROUND_TIMEOUT);
    }

    /** Stores a copy, or replaces the earlier one atomically. */
    void save(String gid, DtmSnapshot snapshot) {
        requireTable();
        String id = JournalId.ofGid(gid);
        String document = JsonCodec.write(snapshot);
        if (sql.exists("select 1 from holdfast_takeovers where id = ?", id)) {
            sql.update("update holdfast_takeovers set document = ? where id = ?", document, id);
        } else {
            sql.update("insert into holdfast_takeovers (id, gid, document) values (?, ?, ?)", id, gid, document);
        }
    }

    /** Empty if an earlier release began the takeover. */
    Optional<DtmSnapshot> find(String gid) {
        requireTable();
        return sql.first("select document from holdfast_takeovers where id = ?", row -> row.getString(1),
                JournalId.ofGid(gid)).map(TakeoverCopies::parse);
    }

    void delete(String gid) {
        requireTable();
        sql.update("delete from holdfast_takeovers where id = ?", JournalId.ofGid(gid));
    }

    private static DtmSnapshot parse(String document) {
        try {
            return JsonCodec.read(document, DtmSnapshot.class);
        } catch (IOException e) {
            throw new UncheckedIOException("its copy in holdfast_takeovers is damaged: " + e.getMessage(), e);
        }
    }

    private synchronized void requireTable() {
        if (hasTable) {
            return;
        }
        try {
            sql.update(database.createTakeoversSql());
        } catch (JournalException notCreated) {
            // The table may exist nevertheless: creation can race, or be reserved for an administrator.
            try {
                sql.exists("select 1 from holdfast_takeovers where 1 = 0");
            } catch (JournalException e) {
                throw new IllegalStateException("the journal needs another table (" + notCreated.getMessage()
                        + "). Create it: " + database.createTakeoversSql(), e);
            }
        }
        hasTable = true;
    }
}

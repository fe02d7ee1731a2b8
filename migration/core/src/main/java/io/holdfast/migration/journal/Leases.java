package io.holdfast.migration.journal;

import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.Statements;
import java.time.Duration;

/** Expiring locks that all instances of the proxy share, by the database's clock. Thread-safe. */
public final class Leases {

    public static final Duration PERMANENT = Duration.ofDays(36_500);

    private final Statements sql;
    private final String now;
    private volatile boolean isPrepared;

    public Leases(Database database) {
        sql = new Statements(database);
        now = database.now();
    }

    /** Creates the table unless it exists. */
    public void prepare() {
        if (!isPrepared) {
            sql.createTable("holdfast_leases", "id varchar(16) not null primary key, until_millis bigint not null");
            isPrepared = true;
        }
    }

    public boolean tryAcquire(String name, Duration duration) {
        String id = JournalId.hash(name);
        if (exists(id)) {
            return sql.update(
                    "update holdfast_leases set until_millis = " + now + " + ? where id = ? and until_millis < " + now,
                    duration.toMillis(), id) == 1;
        }
        return sql.insertIfAbsent("insert into holdfast_leases (id, until_millis) values (?, " + now + " + ?)", id,
                duration.toMillis());
    }

    public boolean isHeld(String name) {
        return sql.exists("select 1 from holdfast_leases where id = ? and until_millis >= " + now,
                JournalId.hash(name));
    }

    private boolean exists(String id) {
        return sql.exists("select 1 from holdfast_leases where id = ?", id);
    }

    public void release(String name) {
        sql.update("delete from holdfast_leases where id = ?", JournalId.hash(name));
    }

    public void deleteExpired() {
        sql.update("delete from holdfast_leases where until_millis < " + now);
    }
}

package io.holdfast.move.takeover;

import io.holdfast.migration.journal.DirectTransactions;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.data.Records;
import io.holdfast.router.internal.dtm.DtmTransaction;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.JournalId;
import java.util.List;
import java.util.Optional;

/** The journal's record of takeovers from one upstream. Routers reject the requests for a transaction while it is noted. Thread-safe. */
public final class TakeoverJournal {

    private final Evidence evidence;
    private final Records records;
    private final String source;
    private final String target;

    /** {@code source} and {@code target} are the names of the upstreams. */
    public TakeoverJournal(Evidence evidence, Records records, String source, String target) {
        this.evidence = evidence;
        this.records = records;
        this.source = source;
        this.target = target;
    }

    /** Returns the gids whose takeover has begun but not completed. */
    List<String> incomplete() {
        return evidence.taken(source);
    }

    boolean has(String gid) {
        return evidence.find(JournalId.ofGid(gid)) != null;
    }

    /** Returns whether another gid occupies the entry. Gids that end like those of the Java router can share a key. */
    boolean collides(String gid) {
        OpenRow row = evidence.find(JournalId.ofGid(gid));
        return row != null && !row.gid().equals(gid);
    }

    /** Returns whether the transaction is pinned to another upstream than the source. */
    boolean isElsewhere(String gid) {
        OpenRow row = evidence.find(JournalId.ofGid(gid));
        return row != null && !row.upstream().equals(source);
    }

    /** Returns whether a router wrote the entry, so that the caller's later requests follow the journal. */
    boolean isRouted(String gid) {
        return column("instance", gid).filter(instance -> !instance.equals(Journal.ADOPTED)).isPresent();
    }

    List<DtmTransaction> direct(List<DtmTransaction> page) {
        return DirectTransactions.among(page, evidence.sql());
    }

    Optional<String> notedStatus(String gid) {
        return column("taken", gid);
    }

    private Optional<String> column(String name, String gid) {
        return evidence.sql()
                .rows("select " + name + " from holdfast_journal where id = ? and gid = ? and " + name + " is not null",
                        row -> row.getString(1), JournalId.ofGid(gid), gid)
                .stream().findFirst();
    }

    /** Records the status that the stop will overwrite. Without it, an interrupted takeover could not resume. */
    void note(String gid, String status) {
        String id = JournalId.ofGid(gid);
        if (!has(gid)) {
            records.adopt(id, gid, source, 0);
        }
        if (!has(gid) || collides(gid)
                || records.update("update holdfast_journal set taken = ? where id = ? and upstream = ?", status,
                        id, source) != 1) {
            throw new IllegalStateException(
                    "its journal entry is missing, or belongs to another gid, service or upstream");
        }
    }

    /** Leaves the transaction with the source. */
    void release(String gid) {
        records.update("update holdfast_journal set taken = null where id = ?", JournalId.ofGid(gid));
    }

    /** Pins the transaction to the target, unless a concurrent run already has. */
    public void complete(String gid) {
        records.update(
                "update holdfast_journal set taken = null, left_upstream = upstream, upstream = ? where id = ? and upstream = ?",
                target, JournalId.ofGid(gid), source);
    }
}

package io.holdfast.router.internal.journal;

import io.holdfast.router.journal.JournalException;
import io.holdfast.router.rules.Rules;
import io.holdfast.router.rules.RulesException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** The rules that this process follows. Thread-safe. */
public final class CurrentRules {

    private static final Logger LOG = System.getLogger(CurrentRules.class.getName());

    /**
     * @param seen     the newest revision that was read
     * @param followed that of the rules: smaller if this process cannot follow the newest
     */
    public record Now(long seen, long followed, Rules rules) {}

    private final RulesTable table;
    private final Set<String> upstreams;
    private final ReentrantLock reading = new ReentrantLock();
    private volatile Now now = new Now(0, 0, Rules.NONE);

    /** @param upstreams those that this process has */
    public CurrentRules(RulesTable table, Set<String> upstreams) {
        this.table = table;
        this.upstreams = upstreams;
        readAfter(0);
    }

    public Now now() {
        return now;
    }

    /**
     * Reads the newest rules, unless another thread has done so after these.
     *
     * @throws JournalException if they cannot be read in time
     */
    public void readAfter(long seen) {
        boolean isMine;
        try {
            // Threads that wait for each other's turns would add up their limits while the journal does not answer.
            isMine = reading.tryLock(Database.PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new JournalException("interrupted while loading the rules");
        }
        if (!isMine) {
            throw new JournalException("loading the rules timed out after " + Database.PATIENCE.toMillis() + " ms");
        }
        try {
            if (now.seen() == seen) {
                now = read(table.latest());
            }
        } finally {
            reading.unlock();
        }
    }

    /** The newest document that this process can follow counts, also after a restart. */
    private Now read(RulesRow newest) {
        for (RulesRow row = newest; row.revision() > 0; row = table.before(row.revision())) {
            if (row.revision() == now.followed()) {
                return new Now(newest.revision(), now.followed(), now.rules());
            }
            String problem;
            try {
                Rules rules = Rules.parse(row.document());
                Set<String> unknown = new HashSet<>(rules.upstreams());
                unknown.removeAll(upstreams);
                if (unknown.isEmpty()) {
                    return new Now(newest.revision(), row.revision(), rules);
                }
                problem = "it refers to upstreams that this router does not define: " + unknown;
            } catch (RulesException e) {
                problem = String.valueOf(e.getMessage());
            }
            LOG.log(Level.WARNING, "ignoring rules revision {0} and keeping the previous rules: {1}",
                    row.revision(), problem);
        }
        return new Now(newest.revision(), 0, Rules.NONE);
    }
}

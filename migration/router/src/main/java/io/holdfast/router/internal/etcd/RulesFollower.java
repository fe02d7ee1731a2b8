package io.holdfast.router.internal.etcd;

import io.holdfast.router.internal.AvailabilityCheck;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.RulesTable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Runs {@link RulesFromEtcd} on a daemon thread whenever the etcd key or the rules table changes. */
public final class RulesFollower implements AutoCloseable {

    private static final Logger LOG = System.getLogger(RulesFollower.class.getName());
    /** Bounds how long after a rollback an etcd change can be mistaken for an earlier one. */
    private static final long TABLE_POLL_MILLIS = 200;
    private static final long RETRY_MILLIS = 1_000;

    private final Semaphore events = new Semaphore(1);
    private final RulesTable table;
    private final RulesFromEtcd importer;
    private final RulesKey source;
    private final Thread thread = new Thread(this::run, "holdfast-etcd-rules");
    private volatile boolean isClosed;
    private String problem = "";

    private RulesFollower(String address, String service, Database database, AvailabilityCheck availability) {
        table = new RulesTable(database, service);
        importer = new RulesFromEtcd(table, availability);
        source = new RulesKey(address, service);
        source.watch(events::release);
    }

    /**
     * Starts following without waiting for etcd.
     *
     * @throws IllegalArgumentException if the address is invalid or needs a library that is missing
     */
    public static RulesFollower start(String address, String service, Database database,
            AvailabilityCheck availability) {
        requireEtcdClient();
        RulesFollower follower = new RulesFollower(address, service, database, availability);
        follower.thread.setDaemon(true);
        follower.thread.start();
        return follower;
    }

    /** The client brings in gRPC and Netty, so applications add it only if they need it. */
    private static void requireEtcdClient() {
        try {
            Class.forName("io.holdfast.etcd.EtcdClient", false, RulesFollower.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException("rules(...) requires the dependency io.holdfast:holdfast-etcd. Add it,"
                    + " or remove the call and let holdfast migrate guard import the rules", e);
        }
    }

    private void run() {
        long synchronizedRevision = -1;
        try (source) {
            while (!isClosed) {
                boolean hasEvent = events.tryAcquire(synchronizedRevision < 0 ? RETRY_MILLIS : TABLE_POLL_MILLIS,
                        TimeUnit.MILLISECONDS);
                events.drainPermits();
                try {
                    long revision = table.latestNumber();
                    if (hasEvent || revision != synchronizedRevision) {
                        report(importer.synchronize(source));
                        synchronizedRevision = revision;
                    }
                } catch (IOException | RuntimeException e) {
                    synchronizedRevision = -1;
                    report("cannot import the rules from etcd: " + e.getMessage());
                }
            }
        } catch (InterruptedException e) {
            // Closed.
        }
    }

    /** Logs each problem once. */
    private void report(String current) {
        if (!isClosed && !current.equals(problem)) {
            LOG.log(current.isEmpty() ? Level.INFO : Level.WARNING,
                    current.isEmpty()
                            ? "rule updates from etcd have resumed"
                            : "keeping the current rules; " + current);
            problem = current;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}

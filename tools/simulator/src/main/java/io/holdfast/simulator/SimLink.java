package io.holdfast.simulator;

import io.holdfast.api.internal.Lease;
import io.holdfast.api.internal.Pings;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.lease.LeaseTerms;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a worker process to one node: it connects, sends pings, and begins calls within its lease. It does
 * the same as the link of the server's worker, and shares the classes that decide: {@link Lease}, {@link Pings}.
 */
final class SimLink {

    private static final int FIRST_RETRY_MILLIS = 100;
    private static final int LAST_RETRY_MILLIS = 2_000;

    final SimWorker worker;
    final Machine machine;
    private final World world;
    private @Nullable Connection connection;
    private boolean welcomed;
    private boolean drained;
    private Pings pings = new Pings();
    private Lease lease = Lease.NONE;
    private LeaseTerms terms = LeaseTerms.USUAL;
    private long heardNanos;
    private int retryMillis = FIRST_RETRY_MILLIS;

    SimLink(World world, SimWorker worker, Machine machine) {
        this.world = world;
        this.worker = worker;
        this.machine = machine;
    }

    /** The current stream; null if there is none. */
    @Nullable
    Connection connection() {
        return connection;
    }

    void connect() {
        if (worker.isDraining()) {
            return;
        }
        Connection next = worker.newConnection(this);
        connection = next;
        welcomed = false;
        pings = new Pings();
        lease = Lease.NONE;
        heardNanos = worker.nanos();
        next.open();
        ping(next);
    }

    void welcomed(Connection from, LeaseTerms told) {
        if (from == connection) {
            heardNanos = worker.nanos();
            terms = told;
            welcomed = true;
            retryMillis = FIRST_RETRY_MILLIS;
        }
    }

    private void ping(Connection to) {
        if (to != connection) {
            return;
        }
        long now = worker.nanos();
        if (now - heardNanos > terms.silentNanos()) {
            to.lose();
            lost(to);
            return;
        }
        long number = pings.next(now);
        to.toNode(session -> session.ping(number));
        worker.later(terms.pingMillis(), () -> ping(to));
    }

    /** Calls have arrived, with the number of the last ping that the node had received when it sent them. */
    void take(Connection from, long heardPing, List<SimSession.Numbered> calls) {
        if (from != connection) {
            return;
        }
        heardNanos = worker.nanos();
        lease = pings.heard(heardPing, terms.leaseMillis(), lease);
        calls.forEach(call -> begin(from, call));
    }

    private void begin(Connection from, SimSession.Numbered numbered) {
        if (worker.isDraining() || !lease.isValid(worker.nanos())) {
            done(from, numbered.id(), new Result.HandedBack());
        } else {
            world.participants.make(world.network.worker(worker.number), "worker " + worker.number, numbered.call(),
                    result -> worker.hear(() -> done(from, numbered.id(), result)));
        }
    }

    private void done(Connection from, long id, Result result) {
        if (from == connection) {
            from.toNode(session -> session.result(id, result));
        }
    }

    /** The stream has ended, to the knowledge of this process. */
    void lost(Connection which) {
        if (which != connection) {
            return;
        }
        connection = null;
        if (worker.isDraining()) {
            drained = true;
            worker.endIfDrained();
        } else {
            worker.later(retryMillis, this::connect);
            retryMillis = Math.min(LAST_RETRY_MILLIS, retryMillis * 2);
        }
    }

    /** Accepts no more calls. */
    void drain() {
        Connection now = connection;
        if (now == null || !welcomed) {
            drained = true;
        } else {
            now.toNode(SimSession::leaving);
        }
    }

    boolean isDrained() {
        return drained;
    }
}

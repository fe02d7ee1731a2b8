package io.holdfast.proxy;

import io.holdfast.migration.journal.Leases;
import io.holdfast.router.journal.JournalException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a TCC or XA {@code submit} away from dtm while the transaction is already submitted, because dtm would mark it as succeeded without
 * its pending calls. The submits of one gid are serialized, so that two cannot both find it prepared. Thread-safe.
 */
final class SubmitGuard {

    private static final Logger LOG = LoggerFactory.getLogger(SubmitGuard.class);
    /** Longer than a query and a forwarded request can take. */
    private static final Duration LEASE = Duration.ofMinutes(1);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Leases leases;
    private final Duration timeout;
    /** Keeps the requests of one instance from competing in the database. */
    private final Set<String> locked = ConcurrentHashMap.newKeySet();

    SubmitGuard(Leases leases, Duration timeout) {
        this.leases = leases;
        this.timeout = timeout;
    }

    static boolean applies(Call call, Upstream upstream) {
        return !upstream.isHoldfast() && call.operation() == Operation.SUBMIT
                && (call.type().equals("tcc") || call.type().equals("xa"));
    }

    Reply submit(Call call, Upstream dtm) throws Unroutable {
        try {
            leases.prepare();
        } catch (JournalException e) {
            throw new Unroutable(
                    "a TCC or XA submit on " + dtm.name() + " needs the table holdfast_leases in the journal's"
                            + " database; create it as shown in docs/migration/proxy.md: " + e.getMessage());
        }
        String name = "submit\n" + call.gid();
        long began = System.nanoTime();
        boolean wasSubmitted = false;
        do {
            boolean isOwner = !wasSubmitted && tryLock(name);
            boolean mayStillArrive = false;
            try {
                String status = GidLookup.status(dtm, call.gid(), timeout);
                if (status == null) {
                    return Reply.unreachable(call.protocol(), "no response from " + dtm.name());
                }
                if (status.equals("submitted") ? !call.waitsForResult() : wasSubmitted && status.equals("succeed")) {
                    return Reply.of(call.protocol(), call.protocol().success());
                }
                wasSubmitted = status.equals("submitted");
                if (!wasSubmitted && (isOwner || Set.of("succeed", "aborting", "failed").contains(status))) {
                    Reply reply = dtm.forward(call, timeout, timeout).reply();
                    mayStillArrive = reply.kind() == Reply.Kind.LOST || reply.response().status().code() > 500;
                    return reply;
                }
            } finally {
                if (isOwner) {
                    unlock(name, mayStillArrive);
                }
            }
            LockSupport.parkNanos(POLL_NANOS);
        } while (System.nanoTime() - began < timeout.toNanos());
        throw new Unroutable(
                "an earlier submit of the transaction is still in progress on " + dtm.name() + "; retry later");
    }

    private boolean tryLock(String name) {
        if (!locked.add(name)) {
            return false;
        }
        boolean isOwner = false;
        try {
            isOwner = leases.tryAcquire(name, LEASE);
            return isOwner;
        } finally {
            if (!isOwner) {
                locked.remove(name);
            }
        }
    }

    private void unlock(String name, boolean keepsLease) {
        try {
            if (!keepsLease) {
                leases.release(name);
            }
        } catch (JournalException e) {
            LOG.debug("the lease of a submit remains until it expires", e);
        } finally {
            locked.remove(name);
        }
    }
}

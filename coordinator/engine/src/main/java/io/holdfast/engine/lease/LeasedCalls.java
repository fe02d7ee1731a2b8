package io.holdfast.engine.lease;

import io.holdfast.core.Check;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The calls that were sent to a worker on one connection and have not ended. For one thread.
 * <p>
 * A branch never has two calls under way, whatever a worker does, as long as its clock runs. The worker begins a call
 * only within the lease of a ping that was acknowledged before the call was sent, and that ping was sent earlier still.
 * The call therefore begins at most one lease after it was sent from here, and ends one timeout later; only then is it
 * given up here. Clocks of different machines are never compared.
 *
 * @param <C> a call with the callback for its result
 */
public final class LeasedCalls<C> {

    private final LeaseTerms terms;
    /** In the order in which they were sent. */
    private final Map<Long, Sent<C>> sent = new LinkedHashMap<>();
    private long lastId;
    private boolean closed;

    private record Sent<C>(C call, long givenUpAtNanos) {}

    public LeasedCalls(LeaseTerms terms) {
        this.terms = terms;
    }

    /**
     * Registers a call that is sent now.
     *
     * @return its number on this connection
     */
    public long send(C call, int timeoutMillis, long nowNanos) {
        Check.that(!closed, "nothing is sent on a connection that is gone");
        sent.put(++lastId, new Sent<>(call, nowNanos + terms.givenUpAfterNanos(timeoutMillis)));
        return lastId;
    }

    /** The worker has sent a result. Returns null for a call that was given up before or never sent. */
    public @Nullable C answered(long id) {
        Sent<C> one = sent.remove(id);
        return one == null ? null : one.call;
    }

    /** Removes the calls that have certainly ended, even if the worker never answers. */
    public List<C> giveUp(long nowNanos) {
        List<C> ended = new ArrayList<>();
        for (Iterator<Sent<C>> i = sent.values().iterator(); i.hasNext();) {
            Sent<C> one = i.next();
            if (nowNanos - one.givenUpAtNanos >= 0) {
                i.remove();
                ended.add(one.call);
            }
        }
        return ended;
    }

    /**
     * The connection is gone. This ends no call: the network may have failed, and the worker may still be busy.
     */
    public void close() {
        closed = true;
    }

    /** How many calls may still be under way. */
    public int size() {
        return sent.size();
    }

    public boolean isEmpty() {
        return sent.isEmpty();
    }
}

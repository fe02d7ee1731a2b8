package io.holdfast.core;

import io.holdfast.core.Outcome.Obligation;
import io.holdfast.core.Outcome.StoredPayload;
import java.util.ArrayList;
import java.util.List;

/** Collects the effects of the entry being applied. The object is reused to save allocations. */
final class Changes {

    private final List<Live> touched = new ArrayList<>();
    private final List<Live> rebound = new ArrayList<>();
    private List<Reply> replies = List.of();
    private List<StoredPayload> kept = List.of();
    private List<String> nudged = List.of();
    private List<Finished> finished = List.of();
    private List<String> evicted = List.of();

    void begin(int commands) {
        replies = new ArrayList<>(commands);
        kept = new ArrayList<>(0);
        nudged = new ArrayList<>(0);
        finished = new ArrayList<>(0);
        evicted = new ArrayList<>(0);
    }

    void reply(Reply reply) {
        replies.add(reply);
    }

    void keep(StoredPayload body) {
        kept.add(body);
    }

    void nudge(String gid) {
        nudged.add(gid);
    }

    void rebound(Live live) {
        rebound.add(live);
    }

    void finished(Finished transaction) {
        finished.add(transaction);
    }

    void evict(String gid) {
        evicted.add(gid);
    }

    void created(Live live) {
        live.touched = true;
        touched.add(live);
    }

    /** Remembers the state before the first change. */
    void touch(Live live) {
        if (!live.touched) {
            live.touched = true;
            live.before = live.now;
            touched.add(live);
        }
    }

    Outcome end(long nextWakeAtMillis) {
        List<Obligation> owed = new ArrayList<>();
        List<Obligation> withdrawn = new ArrayList<>();
        List<Transaction> changed = new ArrayList<>(touched.size());
        for (Live live : touched) {
            changed.add(live.now);
            Owed.addNew(live.before, live.now, owed);
            if (live.before != null) {
                Owed.addNew(live.now, live.before, withdrawn);
            }
            live.touched = false;
            live.before = null;
        }
        touched.clear();
        List<Transaction> bound = rebound.isEmpty() ? List.of() : rebound.stream().map(live -> live.now).toList();
        rebound.clear();
        return new Outcome(replies, kept, owed, withdrawn, bound, nudged, changed, finished, evicted, nextWakeAtMillis);
    }
}

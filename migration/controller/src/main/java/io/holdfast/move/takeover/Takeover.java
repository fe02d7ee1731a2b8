package io.holdfast.move.takeover;

import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.Records;
import io.holdfast.move.dtm.DtmClient;
import io.holdfast.move.dtm.DtmDetails;
import io.holdfast.move.dtm.DtmRequest;
import io.holdfast.move.dtm.DtmTransaction;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Http;
import io.holdfast.router.journal.JournalId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves what dtm does not finish. Each step can be repeated; the journal notes how far it is. Holdfast then does what dtm does after a
 * restart: it repeats what is not recorded as done, under the same ids.
 */
public final class Takeover {

    private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);
    private static final int AT_ONCE = 16;
    private static final long LOOK_MILLIS = 200;
    /** A stop that came into a pass is undone or followed by calls within this time. */
    private static final long AFTER_STOP_MILLIS = 5_000;
    /** Participants that answer "ongoing" leave no visible pause. After this time it is stopped without one. */
    private static final long WAIT_MILLIS = 90_000;

    private final DtmClient dtm;
    private final DtmClient holdfast;
    private final Evidence evidence;
    private final Records records;
    private final String old;
    private final String fresh;
    private final Semaphore turns = new Semaphore(AT_ONCE);

    /**
     * @param holdfast with a token that may begin transactions
     * @param old      name of the upstream in the journal
     * @param fresh    name of the new one
     */
    public Takeover(DtmClient dtm, DtmClient holdfast, Evidence evidence, Records records, String old, String fresh) {
        this.dtm = dtm;
        this.holdfast = holdfast;
        this.evidence = evidence;
        this.records = records;
        this.old = old;
        this.fresh = fresh;
    }

    /**
     * A transaction that dtm has not ended.
     *
     * @param isMovable whether {@link #take} can move it
     */
    public record Open(String gid, boolean isMovable, String text) {}

    /** What dtm has not ended, after it was told to try again at once. */
    public List<Open> list() throws EngineException {
        List<Open> open = new ArrayList<>();
        long now = dtm.nowMillis();
        for (DtmTransaction transaction : dtm.unfinished()) {
            open.add(open(transaction.gid(), now));
        }
        return open;
    }

    private Open open(String gid, long nowMillis) throws EngineException {
        DtmDetails found = dtm.query(gid);
        Unfinished transaction = new Unfinished(found);
        String obstacle = transaction.obstacle(nowMillis);
        if (obstacle == null && evidence.find(JournalId.ofGid(gid)) == null && !dtm.belongsToService(gid)) {
            obstacle = "belongs to another service: its first step is not in old.flows";
        }
        return new Open(gid, obstacle == null, obstacle == null ? transaction.trouble() : obstacle);
    }

    /** Tells dtm to make the next pass of each now: its pauses double without limit. */
    public void wake(List<Open> open) throws EngineException {
        for (Open one : open) {
            dtm.send(new DtmRequest.RetryNow(one.gid()));
        }
    }

    /**
     * Moves transactions, and goes on with those that an earlier run has begun to move.
     *
     * @return what became of each
     */
    public Map<String, String> take(List<Open> open) throws EngineException, InterruptedException {
        Map<String, String> ended = new LinkedHashMap<>();
        List<Open> next = open;
        do {
            ended.putAll(takeListed(next));
            // On Redis dtm leaves some out of its list while it has many.
            next = list().stream().filter(one -> one.isMovable() && !ended.containsKey(one.gid())).toList();
        } while (!next.isEmpty());
        return ended;
    }

    private Map<String, String> takeListed(List<Open> open) throws InterruptedException {
        List<String> gids = new ArrayList<>(open.stream().filter(Open::isMovable).map(Open::gid).toList());
        evidence.taken(old).stream().filter(gid -> !gids.contains(gid)).forEach(gids::add);
        Map<String, Future<String>> running = new LinkedHashMap<>();
        Map<String, String> ended = new LinkedHashMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (String gid : gids) {
                running.put(gid, threads.submit(() -> {
                    turns.acquire();
                    try {
                        return take(gid);
                    } finally {
                        turns.release();
                    }
                }));
            }
            for (Map.Entry<String, Future<String>> one : running.entrySet()) {
                try {
                    ended.put(one.getKey(), one.getValue().get());
                } catch (ExecutionException e) {
                    Throwable cause = e.getCause() == null ? e : e.getCause();
                    LOG.warn("takeover of {} is incomplete", one.getKey(), cause);
                    ended.put(one.getKey(), "not moved yet: " + cause.getMessage() + ". Run the command again");
                }
            }
        }
        return ended;
    }

    private String take(String gid) throws EngineException, InterruptedException {
        String id = JournalId.ofGid(gid);
        String decision = note(id, gid);
        if (decision.isEmpty()) {
            return "ended by dtm";
        }
        Unfinished stopped = stop(gid, decision);
        if (!stopped.isKnown()) {
            throw new IllegalStateException(
                    "dtm no longer has the transaction, so its pending calls are unknown. Review"
                            + " the business data, then run: holdfast migrate settle GID --reason TEXT");
        }
        if (stopped.isFinished(decision)) {
            records.update("update holdfast_journal set taken = null where id = ?", id);
            return "ended by dtm";
        }
        for (DtmRequest request : stopped.requests(decision, holdfast.url())) {
            Http.Answer answer = holdfast.send(request);
            // 409 is said of what an earlier run has begun or ended there.
            if (!answer.isSuccess() && answer.status() != 409) {
                throw new IllegalStateException("Holdfast rejected " + request.endpoint() + ": " + answer.text());
            }
        }
        if (!holdfast.query(gid).isKnown()) {
            throw new IllegalStateException("Holdfast has no record of the transaction after the transfer");
        }
        // Another run of this command may have noted it.
        records.update("update holdfast_journal set taken = null, left_upstream = upstream, upstream = ? where id = ?"
                + " and upstream = ?", fresh, id, old);
        return "moved";
    }

    /** Notes the decision, which dtm cannot change any more. Returns it; empty if dtm has ended the transaction. */
    private String note(String id, String gid) throws EngineException {
        List<String> taken = evidence.rows("select taken from holdfast_journal where id = ? and taken is not null",
                row -> row.getString(1), id);
        if (!taken.isEmpty()) {
            return taken.getFirst();
        }
        Unfinished now = new Unfinished(dtm.query(gid));
        if (!now.isOpen()) {
            return "";
        }
        if (evidence.find(id) == null) {
            records.adopt(id, gid, old);
        }
        if (records.update("update holdfast_journal set taken = ? where id = ? and upstream = ?", now.status(), id,
                old) != 1) {
            // Without the note a killed run could not be continued.
            throw new IllegalStateException("its journal entry is missing or belongs to another upstream");
        }
        return now.status();
    }

    /** Stops it between two passes, so that no call is on its way. Returns it as it was left. */
    private Unfinished stop(String gid, String decision) throws EngineException, InterruptedException {
        while (true) {
            boolean isResting = awaitRest(gid);
            dtm.send(new DtmRequest.ForceStop(gid));
            Unfinished now = new Unfinished(dtm.query(gid));
            Thread.sleep(isResting ? AFTER_STOP_MILLIS : now.longestPassMillis());
            Unfinished later = new Unfinished(dtm.query(gid));
            if (!later.isOpen()) {
                return later;
            }
            LOG.info("dtm resumed {} ({}); stopping it again", gid, decision);
        }
    }

    /** Returns false if no pause was seen for long. */
    private boolean awaitRest(String gid) throws EngineException, InterruptedException {
        long end = System.nanoTime() + WAIT_MILLIS * 1_000_000;
        while (System.nanoTime() - end < 0) {
            DtmClient.Timed<DtmDetails> answer = dtm.timedQuery(gid);
            Unfinished now = new Unfinished(answer.value());
            if (!now.isOpen() || now.isResting(answer.atMillis())) {
                return true;
            }
            Thread.sleep(LOOK_MILLIS);
        }
        return false;
    }
}

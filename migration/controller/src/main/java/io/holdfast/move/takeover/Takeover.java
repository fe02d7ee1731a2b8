package io.holdfast.move.takeover;

import io.holdfast.migration.dtm.DtmSnapshot;
import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.move.dtm.Flows;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.HiddenBranches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers unfinished transactions from dtm to Holdfast: validate, copy into the journal, stop, import, pin. Every step is idempotent, so a
 * run can be killed at any point. Like dtm after a restart, Holdfast repeats the calls that are not recorded as done.
 */
public final class Takeover {

    private static final Logger LOG = LoggerFactory.getLogger(Takeover.class);
    private static final int CONCURRENCY = 16;
    private static final long POLL_MILLIS = 200;
    /** On BoltDB, a running pass undoes a stop. */
    private static final int MAX_STOPS = 5;

    /**
     * @param forRest   the limit for finding a pause between two passes. Participants that respond "ongoing" leave none that is visible
     * @param afterStop the minimum time in which dtm's late writes arrive
     */
    record Waits(Duration forRest, Duration afterStop) {}

    /**
     * The facts that dtm's API does not expose, as confirmed by the operator.
     *
     * @param callersMoved   whether all callers have stopped using dtm directly
     * @param requestTimeout the server's {@code RequestTimeout}; null if unknown
     * @param stopped        gids that dtm did not continue after an interrupted takeover had copied them
     */
    public record Confirmed(boolean callersMoved, @Nullable Duration requestTimeout, Set<String> stopped) {}

    /** An unfinished transaction, with its pending calls or the reason why it cannot be moved. */
    public record Open(String gid, boolean isMovable, String text) {}

    /** What became of a transaction. */
    public record Result(Kind kind, String text) {

        static final Result MOVED = new Result(Kind.DONE, "moved");
        static final Result ENDED = new Result(Kind.DONE, "ended by dtm");

        /** A skipped transaction continues on dtm. An incomplete one may be stopped, and needs another run. */
        public enum Kind {
            DONE, SKIPPED, INCOMPLETE
        }
    }

    private final DtmClient dtm;
    private final List<String> flows;
    private final DtmClient holdfast;
    private final TakeoverJournal journal;
    private final TakeoverCopies copies;
    private final Confirmed confirmed;
    private final Waits waits;
    private final DirectCallers directCallers;

    public Takeover(DtmClient dtm, List<String> flows, DtmClient holdfast, TakeoverJournal journal,
            TakeoverCopies copies,
            Confirmed confirmed) {
        this(dtm, flows, holdfast, journal, copies, confirmed,
                new Waits(Duration.ofSeconds(90), Duration.ofSeconds(5)));
    }

    Takeover(DtmClient dtm, List<String> flows, DtmClient holdfast, TakeoverJournal journal, TakeoverCopies copies,
            Confirmed confirmed,
            Waits waits) {
        this.dtm = dtm;
        this.flows = List.copyOf(flows);
        this.holdfast = holdfast;
        this.journal = journal;
        this.copies = copies;
        this.confirmed = confirmed;
        this.waits = waits;
        this.directCallers = new DirectCallers(dtm, flows, journal);
    }

    /** Lists dtm's unfinished transactions and the incomplete takeovers. Changes nothing. */
    public List<Open> list() throws EngineException {
        List<Open> open = new ArrayList<>();
        for (String gid : gids(Long.MAX_VALUE)) {
            Unfinished transaction = read(gid);
            if (transaction.isOpen()) {
                open.add(describe(transaction));
            } else if (journal.notedStatus(gid).isPresent()) {
                open.add(new Open(gid, true, "stopped on dtm by an incomplete takeover"));
            }
        }
        return open;
    }

    private Open describe(Unfinished transaction) {
        try {
            Optional<String> obstacle = obstacle(transaction);
            return new Open(transaction.gid(), obstacle.isEmpty(), obstacle.orElseGet(transaction::trouble));
        } catch (EngineException e) {
            return new Open(transaction.gid(), false, "cannot be validated: " + e.getMessage());
        }
    }

    /** Makes dtm retry now, because its backoff has no limit. */
    public void wake(List<Open> open) throws EngineException {
        for (Open one : open) {
            Unfinished transaction = read(one.gid());
            if (transaction.mayBeWoken() && journal.notedStatus(one.gid()).isEmpty()) {
                dtm.post("resetNextCronTime", Map.of("gid", one.gid()));
            }
        }
    }

    /** Transfers all transactions that can be moved, and resumes incomplete takeovers. Reports each result as soon as it is known, on the calling thread. */
    public Map<String, Result> takeAll(BiConsumer<String, Result> progress)
            throws EngineException, InterruptedException {
        Map<String, Result> results = new LinkedHashMap<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(CONCURRENCY)) {
            // On Redis, a long list omits transactions.
            boolean hasMoved = true;
            long startMillis = dtm.nowMillis();
            while (hasMoved) {
                CompletionService<Result> completed = new ExecutorCompletionService<>(threads);
                Map<Future<Result>, String> running = new LinkedHashMap<>();
                gids(results.isEmpty() ? Long.MAX_VALUE : startMillis).stream().filter(gid -> !results.containsKey(gid))
                        .forEach(gid -> running.put(completed.submit(() -> take(gid)), gid));
                hasMoved = false;
                while (!running.isEmpty()) {
                    Future<Result> next = completed.take();
                    String gid = Objects.requireNonNull(running.remove(next));
                    Result result = await(gid, next);
                    results.put(gid, result);
                    progress.accept(gid, result);
                    hasMoved |= result.equals(Result.MOVED);
                }
            }
        }
        return results;
    }

    private static Result await(String gid, Future<Result> running) throws InterruptedException {
        try {
            return running.get();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            LOG.debug("takeover of {} is incomplete", gid, cause);
            return new Result(Result.Kind.INCOMPLETE,
                    "not moved yet: " + cause.getMessage() + ". Run the command again");
        }
    }

    private Set<String> gids(long begunUntilMillis) throws EngineException {
        Set<String> gids = new LinkedHashSet<>(journal.incomplete());
        dtm.unfinished().stream().filter(one -> one.begunMillis().orElse(0) <= begunUntilMillis)
                .forEach(transaction -> gids.add(transaction.gid()));
        return gids;
    }

    private Unfinished read(String gid) throws EngineException {
        return new Unfinished(DtmSnapshot.of(dtm, gid), confirmed.requestTimeout());
    }

    private Optional<String> obstacle(Unfinished transaction) throws EngineException {
        String gid = transaction.gid();
        if (transaction.obstacle().isPresent()) {
            return transaction.obstacle();
        }
        if (journal.collides(gid)) {
            return Optional
                    .of("its gid ends like that of another transaction, so the journal cannot record the takeover");
        }
        if (!journal.has(gid) && !Flows.match(transaction.details(), flows)) {
            return Optional.of("belongs to another service: its first step is not in old.flows");
        }
        if (journal.isElsewhere(gid)) {
            return Optional.of("the journal assigns its gid to another upstream");
        }
        Optional<String> hidden = hiddenBranches(transaction);
        if (hidden.isPresent()) {
            return hidden;
        }
        Optional<String> direct = directCallers.find(transaction);
        if (direct.isPresent()) {
            return Optional
                    .of("a caller began " + direct.get() + " directly on dtm less than two minutes ago, and would see"
                            + " a transferred transaction as failed: point all callers at the proxy or the router");
        }
        return new MigrationApi(holdfast).importRejection(transaction.toImport(transaction.status()))
                .map(reason -> "Holdfast would reject it: " + reason)
                .or(() -> missingConfirmation(transaction).map(text -> transaction.trouble() + "; " + text));
    }

    private Optional<String> missingConfirmation(Unfinished transaction) {
        if (!confirmed.callersMoved() && transaction.mayCommit() && !journal.isRouted(transaction.gid())) {
            return Optional.of("its caller may still use dtm, which would report it as failed:"
                    + " point all callers at the proxy, the router or Holdfast, then pass --callers-moved");
        }
        return transaction.needsRest() && confirmed.requestTimeout() == null
                ? Optional.of(
                        "this Saga can be stopped only between retries, whose length depends on dtm's RequestTimeout:"
                                + " pass that setting as --request-timeout (dtm's default is 3s)")
                : Optional.empty();
    }

    private Optional<String> hiddenBranches(Unfinished transaction) throws EngineException {
        return new HiddenBranches(dtm).hidingGid(transaction.details()).map(other -> "gid " + other
                + " hides its branches in BoltDB, so neither engine can complete it. Review the business data");
    }

    private Result take(String gid) throws EngineException, InterruptedException {
        for (int stops = 0; stops < MAX_STOPS; stops++) {
            Unfinished transaction = read(gid);
            Optional<String> obstacle = transaction.isOpen() ? obstacle(transaction) : Optional.empty();
            if (transaction.isOpen() && obstacle.isEmpty() && !transaction.isResting()) {
                transaction = awaitRest(gid);
                obstacle = transaction.isOpen() ? obstacle(transaction) : Optional.empty();
            }
            if (obstacle.isPresent()) {
                return skip(gid, obstacle.get());
            }
            if (transaction.isOpen()) {
                Unfinished validated = transaction;
                note(gid, validated);
                // Validation and the note take time, in which a pass may have begun.
                transaction = read(gid);
                if (transaction.needsRest() && !transaction.isResting()) {
                    return skip(gid,
                            "dtm did not pause between its retries, and this Saga cannot be stopped safely during one");
                }
                if (transaction.isOpen() && !transaction.snapshot().json().equals(validated.snapshot().json())) {
                    note(gid, transaction);
                }
                if (dtm.post("forceStop", Map.of("gid", gid)).isSuccess() && transaction.isOpen()) {
                    copies.save(gid, transaction.stopped());
                }
            }
            Optional<String> noted = journal.notedStatus(gid);
            if (noted.isEmpty() && !transaction.isOpen()) {
                return journal.isElsewhere(gid) ? Result.MOVED : Result.ENDED;
            }
            boolean wasResting = transaction.isOpen() && transaction.isResting();
            Thread.sleep(Math.max(waits.afterStop().toMillis(), wasResting ? 0 : read(gid).remainingPassMillis()));
            Unfinished stopped = read(gid);
            if (!stopped.isOpen()) {
                return transfer(gid, stopped.isKnown() ? copy(gid, stopped) : copied(gid),
                        transaction.isOpen() ? transaction.status() : noted.orElseThrow());
            }
            LOG.info("dtm resumed {}; stopping it again", gid);
        }
        throw new IllegalStateException("dtm is still processing it after " + MAX_STOPS + " forceStop requests");
    }

    private void note(String gid, Unfinished transaction) {
        copies.save(gid, transaction.snapshot());
        journal.note(gid, transaction.status());
    }

    private void release(String gid) {
        journal.release(gid);
        copies.delete(gid);
    }

    /** Removes the note of this or an interrupted run, unless that run has stopped or imported the transaction. */
    private Result skip(String gid, String reason) throws EngineException {
        if (journal.notedStatus(gid).isPresent()) {
            if (holdfast.query(gid).isKnown() || !read(gid).isOpen()) {
                throw new IllegalStateException(reason);
            }
            release(gid);
        }
        return new Result(Result.Kind.SKIPPED, reason);
    }

    /** Updates the copy with what dtm has recorded since the stop. */
    private Unfinished copy(String gid, Unfinished stopped) throws EngineException {
        Optional<String> hidden = hiddenBranches(stopped);
        if (hidden.isPresent()) {
            throw new IllegalStateException(hidden.get());
        }
        copies.save(gid, stopped.snapshot());
        return stopped;
    }

    /** Returns the copy of a transaction that dtm has deleted. */
    private Unfinished copied(String gid) throws EngineException {
        String settle = "holdfast migrate settle GID --reason TEXT";
        DtmSnapshot snapshot = copies.find(gid).orElseThrow(() -> new IllegalStateException(
                "dtm no longer has the transaction, and an earlier release made no copy. Review the business data, then run: "
                        + settle));
        Unfinished copy = new Unfinished(snapshot, confirmed.requestTimeout());
        // After a rollback on dtm, the barrier would report the skipped actions as successful, and later ones would run.
        if (copy.mayStillFail() && !confirmed.stopped().contains(gid)) {
            throw new IllegalStateException(
                    "dtm no longer has the transaction and never acknowledged its stop, so it may have rolled it back."
                            + " Review the business data. If dtm did not finish it, pass --stopped GID to resume from the journal's copy. Otherwise run: "
                            + settle);
        }
        return copy;
    }

    private Result transfer(String gid, Unfinished stopped, String noted) throws EngineException {
        if (stopped.isFinished(noted)) {
            release(gid);
            return Result.ENDED;
        }
        // The time since the copy counts against deadlines and delays.
        new MigrationApi(holdfast).importTransaction(new DtmSnapshot(stopped.toImport(noted).json(), dtm.nowMillis()));
        journal.complete(gid);
        copies.delete(gid);
        return Result.MOVED;
    }

    /** Returns the transaction once it is resting or has ended, or at the time limit. */
    private Unfinished awaitRest(String gid) throws EngineException, InterruptedException {
        long end = System.nanoTime() + waits.forRest().toNanos();
        Unfinished transaction = read(gid);
        while (transaction.isOpen() && !transaction.isResting() && System.nanoTime() - end < 0) {
            Thread.sleep(POLL_MILLIS);
            transaction = read(gid);
        }
        return transaction;
    }
}

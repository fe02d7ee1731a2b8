package io.holdfast.engine;

import io.holdfast.api.State;
import io.holdfast.core.Finished;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Outcome.StoredPayload;
import io.holdfast.core.Snapshot;
import io.holdfast.core.Unfinished;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Owns the store: archives finished transactions, writes snapshots, answers look-ups and removes expired transactions.
 * It handles its messages in order, so a look-up finds everything that had finished when it was requested.
 */
final class StoreAgent implements Agent {

    private static final List<State> OUTCOMES = List.of(State.CONFIRMED, State.CANCELLED, State.SETTLED_BY_HAND);
    private static final long HOUSEKEEPING_NANOS = 1_000_000_000L;
    /** Finished transactions removed in one turn: other messages wait meanwhile. */
    private static final int EXPIRE_AT_ONCE = 4_096;
    private static final int MAX_PER_POLL = 64;
    private static final int ARCHIVE_AT_ONCE = 256;

    private final Store store;
    private final PayloadStore bodies;
    private final Clock clock;
    private final EngineOptions.SnapshotOptions options;
    private final Wakeup wakeup = new Wakeup();
    private final Wakeup coreWakeup;
    private final Events events;
    private final AuditIndex audit = new AuditIndex(AuditIndex.DEFAULT_MAX_BYTES);
    private final Queue<Message> inbox = new MpscUnboundedAtomicArrayQueue<>(1_024);
    private final int maxQuestions;
    private final AtomicInteger questions = new AtomicInteger();
    /** Finished transactions that wait for the archive. */
    private final AtomicInteger backlog = new AtomicInteger();
    private volatile boolean snapshotUnderWay;
    private volatile boolean tight;
    private volatile long freeBytes = Long.MAX_VALUE;
    private volatile boolean stopped;
    private long keepFromFinishedOrdinal;
    private long housekeepingAtNanos;
    private int expiringOutcome = OUTCOMES.size();
    private volatile long snapshots;
    private volatile long expired;
    private volatile long nothingLeftAtNanos;

    /** Notifications for the rest of the engine. Called on the agent's thread. */
    interface Events {
        /** A snapshot up to this entry is durable. */
        void snapshotDurable(long sequence);

        /** The store failed; nothing may be acknowledged any more. */
        void failed(StorageException cause);
    }

    /** A task for the store, and a callback that receives the reason if the task never runs. */
    private record Message(Action action, Consumer<String> refuse) {

        private static final Consumer<String> NO_LISTENER = why -> {
        };

        interface Action {
            void run(Store store) throws StorageException;
        }
    }

    StoreAgent(Store store, PayloadStore bodies, Clock clock, EngineOptions options, Wakeup coreWakeup, Events events) {
        this.store = store;
        this.bodies = bodies;
        this.clock = clock;
        this.options = options.snapshots();
        this.maxQuestions = options.maxWaiting();
        this.coreWakeup = coreWakeup;
        this.events = events;
        this.housekeepingAtNanos = clock.nanos();
        this.nothingLeftAtNanos = clock.nanos();
    }

    /**
     * Continues after a recovery. Called before the first poll.
     *
     * @param keptFrom the first finished transaction, in the order of finishing, that the last snapshot kept in the core
     * @param finishedOrdinals how many transactions have finished so far
     */
    void start(long keptFrom, long finishedOrdinals) {
        audit.start(finishedOrdinals);
        keepFromFinishedOrdinal = keptFrom;
        checkFreeBytes();
    }

    /** Whether so many transactions wait that the core has to wait too. Thread-safe. */
    boolean isBehind() {
        return backlog.get() > options.maxBacklog();
    }

    /** Whether too many look-ups wait to accept another one. Thread-safe. */
    boolean hasTooManyQuestions() {
        return questions.get() >= maxQuestions;
    }

    /** Whether a snapshot is being written; no other may be handed over meanwhile. Thread-safe. */
    boolean isSnapshotUnderWay() {
        return snapshotUnderWay;
    }

    /** Whether the disk has too little room for new transactions. Thread-safe. */
    boolean isTight() {
        return tight;
    }

    /** As of the last check. Thread-safe. */
    long freeBytes() {
        return freeBytes;
    }

    /** Archives finished transactions, in their order. Called by the core agent. */
    void archive(List<Finished> finished) {
        int waiting = backlog.addAndGet(finished.size());
        inbox.add(new Message(to -> {
            // Adds the payloads that an earlier snapshot has stored, before the next one drops them.
            to.archive(PayloadsAtEnd.added(finished, (gid, index) -> to.body(gid, index, PayloadKind.PAYLOAD)));
            finished.forEach(audit::add);
            boolean wasBehind = isBehind();
            backlog.addAndGet(-finished.size());
            if (wasBehind && !isBehind()) {
                coreWakeup.signal();
            }
        }, Message.NO_LISTENER));
        // The next query, snapshot or housekeeping archives them first.
        if (waiting >= Math.min(ARCHIVE_AT_ONCE, options.maxBacklog())) {
            wakeup.signal();
        }
    }

    /** Stores a snapshot with its payloads from the heap. Called by the core agent, one at a time. */
    void snapshot(Snapshot snapshot, List<StoredPayload> withBodies) {
        snapshot(snapshot, withBodies, new AtSnapshot(() -> {
        }));
    }

    /** As {@link #snapshot(Snapshot, List)}; {@code asked} runs before anything else is written. */
    void snapshot(Snapshot snapshot, List<StoredPayload> withBodies, AtSnapshot asked) {
        snapshotUnderWay = true;
        tell(new Message(to -> {
            to.snapshot(snapshot, withBodies);
            snapshots = snapshots + 1;
            keepFromFinishedOrdinal = snapshot.header().finishedOrdinals() - snapshot.header().finishedKept();
            bodies.parked(withBodies);
            events.snapshotDurable(snapshot.header().sequence());
            asked.run(snapshot.header());
            snapshotUnderWay = false;
            coreWakeup.signal();
        }, asked::refuse));
    }

    /** Searches all transactions that had finished when this was called. Thread-safe. */
    CompletableFuture<@Nullable Finished> find(String gid) {
        return ask(to -> to.find(gid));
    }

    /** As {@link #find}, for a transaction that has the gid or the business key, unless that is empty. Thread-safe. */
    CompletableFuture<@Nullable Finished> find(String gid, String businessKey) {
        return ask(from -> {
            Finished found = from.find(gid);
            return found == null && !businessKey.isEmpty() ? from.findByBusinessKey(businessKey) : found;
        });
    }

    /** Called by the core agent, so that every transaction is either in {@code unfinished} or archived. */
    CompletableFuture<AuditPage> audit(AuditQuery query, List<Unfinished> unfinished) {
        return ask(from -> audit.list(from, query, unfinished));
    }

    /** A query of the store. */
    interface Question<T extends @Nullable Object> {
        T put(Store store) throws StorageException;
    }

    /**
     * Runs a query on the agent's thread, where the future completes too; fails at once if too many wait. Thread-safe.
     */
    <T extends @Nullable Object> CompletableFuture<T> ask(Question<T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (hasTooManyQuestions()) {
            answer.completeExceptionally(
                    new Coordinator.Overloaded("too many queries are waiting: try again later"));
            return answer;
        }
        questions.incrementAndGet();
        tell(new Message(to -> {
            questions.decrementAndGet();
            T found;
            try {
                found = question.put(to);
            } catch (StorageException e) {
                // A failed read does not affect what was acknowledged: only this query fails.
                answer.completeExceptionally(
                        new Coordinator.EngineUnavailable("the store cannot be read: " + e.getMessage()));
                return;
            }
            answer.complete(found);
        }, why -> answer.completeExceptionally(new Coordinator.EngineUnavailable(why))));
        return answer;
    }

    private void tell(Message message) {
        inbox.add(message);
        if (stopped) {
            // The agent may have emptied its inbox for the last time.
            message.refuse.accept("the engine has stopped");
        }
        wakeup.signal();
    }

    @Override
    public String name() {
        return "store";
    }

    @Override
    public Wakeup wakeup() {
        return wakeup;
    }

    @Override
    public int poll() {
        if (stopped) {
            refuseWaiting("the engine has stopped");
            return 0;
        }
        int done = 0;
        try {
            while (done < MAX_PER_POLL) {
                Message message = inbox.poll();
                if (message == null) {
                    break;
                }
                message.action.run(store);
                done++;
            }
            return done + runHousekeeping();
        } catch (StorageException e) {
            stopped = true;
            events.failed(e);
            refuseWaiting("the store failed: " + e.getMessage());
            return 0;
        }
    }

    private int runHousekeeping() throws StorageException {
        if (expiringOutcome < OUTCOMES.size()) {
            expire(OUTCOMES.get(expiringOutcome));
            return 1;
        }
        if (clock.nanos() - housekeepingAtNanos < 0) {
            return 0;
        }
        housekeepingAtNanos = clock.nanos() + HOUSEKEEPING_NANOS;
        checkFreeBytes();
        expiringOutcome = 0;
        return 1;
    }

    private void expire(State outcome) throws StorageException {
        long keepMillis = options.retention().of(outcome);
        int forgotten = keepMillis == 0
                ? 0
                : store.expire(outcome, clock.wallMillis() - keepMillis, keepFromFinishedOrdinal, EXPIRE_AT_ONCE);
        expired = expired + forgotten;
        if (forgotten == 0) {
            expiringOutcome++;
            if (expiringOutcome == OUTCOMES.size()) {
                nothingLeftAtNanos = clock.nanos();
            }
        }
    }

    private void checkFreeBytes() {
        freeBytes = store.freeBytes();
        tight = freeBytes < options.minFreeBytes();
    }

    @Override
    public long idleNanos() {
        if (stopped) {
            return Long.MAX_VALUE;
        }
        if (!inbox.isEmpty() || expiringOutcome < OUTCOMES.size()) {
            return 0;
        }
        return Math.max(0, housekeepingAtNanos - clock.nanos());
    }

    /** Accepts nothing more. Thread-safe. */
    void stop() {
        stopped = true;
        wakeup.signal();
    }

    /** Handles all waiting messages, then stops. Called when no thread polls. */
    void finish() throws StorageException {
        for (Message message = inbox.poll(); message != null; message = inbox.poll()) {
            message.action.run(store);
        }
        stopped = true;
    }

    /** Fails everything that waits. Called by the agent's thread, or after it has ended. */
    void refuseWaiting(String why) {
        for (Message message = inbox.poll(); message != null; message = inbox.poll()) {
            message.refuse.accept(why);
        }
    }

    /** Snapshots since the start. Thread-safe. */
    long snapshots() {
        return snapshots;
    }

    /** Milliseconds since no expired transaction was left. Thread-safe. */
    long expiryAgeMillis() {
        return Math.max(0, (clock.nanos() - nothingLeftAtNanos) / 1_000_000);
    }

    /** Finished transactions removed by retention since the start. Thread-safe. */
    long expired() {
        return expired;
    }
}

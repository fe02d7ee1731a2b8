package io.holdfast.engine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.Command;
import io.holdfast.core.Entry;
import io.holdfast.core.Reply;
import io.holdfast.engine.codec.CommandEncoder;
import io.holdfast.engine.codec.EntryReader;
import io.holdfast.engine.codec.EntryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Ingress and log. While this node leads, all waiting commands become one entry, which is proposed; every durable entry
 * goes to the core. A batch is small when idle and large under load; the agent never waits to fill it while a processor is free.
 * Owns the log and the logical clock.
 * <p>
 * Entries are logged first, then applied: there is no speculative state. While the core applies one entry, the next is
 * synced; at most {@link #MAX_DURABLE} durable entries wait for the core.
 */
final class LogAgent implements Agent {

    private static final int MAX_DURABLE = 4;
    private static final String NOT_LEADING = "this node is not the leader: retry at the leader";

    private final ReplicatedLog log;
    private final Clock clock;
    private final EngineOptions options;
    private final Wakeup wakeup = new Wakeup();
    private final EntryWriter writer = new EntryWriter();
    private final EntryReader reader = new EntryReader();
    private final Ingress ingress;
    private final DeferredCommands deferred;
    private final SpscAtomicArrayQueue<FromLog> durable = new SpscAtomicArrayQueue<>(MAX_DURABLE);
    private final AtomicInteger durableWaiting = new AtomicInteger();
    private final Wakeup coreWakeup;
    private final BooleanSupplier storeTight;
    private final Consumer<StorageException> onFailure;

    private long sequence;
    /** The entry that was proposed and is not committed yet; null for none. */
    private FromLog.@Nullable Batch proposed;
    private long leaderships;
    /** The number of the current leadership; 0 while this node does not lead. */
    private volatile long leadership;
    /** The leadership for which commands are accepted. */
    private volatile long openFor;
    /** The leadership in which this node may propose. */
    private long proposesFor;
    private volatile @Nullable TakeOver takeOver;
    private volatile LogicalClock logicalClock;
    private volatile long nextWakeAtMillis = Long.MAX_VALUE;
    private volatile long appliedSequence;
    private volatile long releasableThrough;
    private long releasedThrough;
    private volatile boolean failed;
    private volatile boolean logTight;
    private volatile boolean othersTight;
    private volatile long logFreeBytes;
    private long reservedLogBytes;

    /** Stands still while no node leads, and never follows the wall clock. */
    private record LogicalClock(long baseMillis, long baseNanos) {
        long millis(long nanos) {
            return baseMillis + (nanos - baseNanos) / 1_000_000;
        }

        /** How long from {@code nanos} until the clock shows {@code atMillis}. */
        long nanosUntil(long atMillis, long nanos) {
            return Math.max(0, (atMillis - baseMillis) * 1_000_000 - (nanos - baseNanos));
        }
    }

    /** The core has applied all entries of earlier leaders: {@code first} is proposed before anything else. */
    private record TakeOver(long leadership, long nowMillis, Command first) {}

    LogAgent(ReplicatedLog log, Clock clock, EngineOptions options, Wakeup coreWakeup, BooleanSupplier storeTight,
            Consumer<StorageException> onFailure) {
        this.log = log;
        this.clock = clock;
        this.options = options;
        this.coreWakeup = coreWakeup;
        this.storeTight = storeTight;
        this.onFailure = onFailure;
        this.deferred = new DeferredCommands(clock);
        this.ingress = new Ingress(options, log, deferred);
        this.logicalClock = new LogicalClock(0, clock.nanos());
    }

    /** Continues from the recovered state. Called before the first poll. */
    void start(long lastSequence, long nowMillis) {
        sequence = lastSequence;
        appliedSequence = lastSequence;
        logicalClock = new LogicalClock(nowMillis, clock.nanos());
        reservedLogBytes = log.freeBytes() / 100 * options.logReservePercent();
        log.wake(wakeup);
        checkFreeBytes();
    }

    /** Takes a command from outside; {@code reply} is completed once. Thread-safe. */
    void submit(Command command, CompletableFuture<Reply> reply) {
        if (!isOpen()) {
            reply.completeExceptionally(new Coordinator.EngineUnavailable(NOT_LEADING));
            return;
        }
        byte[] encoded;
        try {
            encoded = CommandEncoder.encode(command);
        } catch (IllegalArgumentException e) {
            refuse(reply, ErrorCode.INVALID, String.valueOf(e.getMessage()));
            return;
        }
        int maxBytes = ingress.maxCommandBytes();
        if (EntryWriter.sizeInEntry(encoded.length) > maxBytes) {
            refuse(reply, ErrorCode.TOO_LARGE, "the request takes " + encoded.length + " bytes in the log, at most "
                    + maxBytes + " are allowed");
            return;
        }
        if (command instanceof Command.Begin begin && !begin.kindTerms().usesReserve() && refusedForRoom(reply)) {
            return;
        }
        if (!ingress.offer(new Pending(command, encoded, reply))) {
            refuse(reply, ErrorCode.OVERLOADED,
                    "more than " + options.maxWaiting() + " requests are waiting: try again later");
            return;
        }
        if (failed) {
            // The agent may have drained the queue for the last time before the offer.
            reply.completeExceptionally(
                    new Coordinator.EngineUnavailable("the engine has stopped: the outcome is unknown"));
        }
        wakeup.signal();
    }

    private boolean isOpen() {
        long leads = leadership;
        return leads != 0 && leads == openFor;
    }

    private boolean refusedForRoom(CompletableFuture<Reply> reply) {
        if (logTight) {
            refuse(reply, ErrorCode.OVERLOADED,
                    "the log has no space for new transactions, only for accepted ones: retry later");
        } else if (storeTight.getAsBoolean()) {
            refuse(reply, ErrorCode.OVERLOADED, "the disk has less than " + options.snapshots().minFreeBytes()
                    + " bytes left, which are reserved for accepted transactions: free disk space, or retry later");
        } else if (othersTight) {
            refuse(reply, ErrorCode.OVERLOADED, "too many other nodes have no space for new transactions, only for"
                    + " accepted ones: free disk space there, or retry later");
        }
        return reply.isDone();
    }

    void allowNew(boolean allowed) {
        othersTight = !allowed;
    }

    /** Whether this node has room for new transactions. Thread-safe. */
    boolean hasRoom() {
        return !logTight && !storeTight.getAsBoolean();
    }

    private static void refuse(CompletableFuture<Reply> reply, ErrorCode code, String message) {
        reply.complete(new Reply.Refused(code, message, null));
    }

    /** Takes a command of the engine itself. Thread-safe. */
    void propose(Command command) {
        ingress.add(Pending.ofEngine(command));
        wakeup.signal();
    }

    /** See {@link DeferredCommands}. Called by the dispatcher. */
    void proposeSoon(Command command) {
        deferred.add(command);
        wakeup.signal();
    }

    /** Runs an action once the commands of {@link #proposeSoon} are applied or abandoned. Thread-safe. */
    void afterDeferred(Runnable action) {
        CompletableFuture<?> applied = deferred.expedite();
        if (applied.isDone() || failed) {
            action.run();
        } else {
            var unused = applied.whenComplete((reply, abandoned) -> action.run());
            wakeup.signal();
        }
    }

    /** The next event for the core; null if there is none. Called by the core agent alone. */
    @Nullable
    FromLog takeDurable() {
        FromLog told = durable.poll();
        if (told != null && durableWaiting.getAndDecrement() == MAX_DURABLE) {
            wakeup.signal();
        }
        return told;
    }

    boolean hasDurable() {
        return !durable.isEmpty();
    }

    /**
     * The core has applied all entries of earlier leaders. From now on this node may propose, starting with
     * {@code first}. Called by the core agent.
     */
    void takeOver(long forLeadership, long nowMillis, Command first) {
        takeOver = new TakeOver(forLeadership, nowMillis, first);
        wakeup.signal();
    }

    /** Accepts commands from outside for the rest of this leadership. Called by the core agent. */
    void open(long forLeadership) {
        openFor = forLeadership;
    }

    /** The core agent reports what it applied and when its next timer is due. */
    void applied(long appliedThrough, long wakeAtMillis) {
        nextWakeAtMillis = wakeAtMillis;
        appliedSequence = appliedThrough;
        if (wakeAtMillis != Long.MAX_VALUE && wakeAtMillis - logicalNowMillis() <= MAX_SLEEP_NANOS / 1_000_000) {
            wakeup.signal();
        }
    }

    /** The last entry that the core has applied and reported to the store. Thread-safe. */
    long appliedSequence() {
        return appliedSequence;
    }

    /** A snapshot contains all entries up to this one. Thread-safe. */
    void releaseThrough(long snapshotSequence) {
        releasableThrough = snapshotSequence;
        wakeup.signal();
    }

    /** As of the last check. Thread-safe, unlike the log itself. */
    long logFreeBytes() {
        return logFreeBytes;
    }

    /** Free space below which begin is refused. Set before the first poll, so thread-safe after it. */
    long logReservedBytes() {
        return reservedLogBytes;
    }

    private void checkFreeBytes() {
        logFreeBytes = log.freeBytes();
        logTight = logFreeBytes < reservedLogBytes;
    }

    int waiting() {
        return ingress.waiting();
    }

    @Override
    public String name() {
        return "log";
    }

    @Override
    public Wakeup wakeup() {
        return wakeup;
    }

    @Override
    public int poll() {
        if (failed) {
            return 0;
        }
        try {
            return takeEvents() + lead();
        } catch (StorageException e) {
            fail(e);
            return 0;
        }
    }

    /** Passes events of the log to the core, as long as the core keeps up. */
    private int takeEvents() throws StorageException {
        int heard = 0;
        while (durableWaiting.get() < MAX_DURABLE) {
            ReplicatedLog.Event event = log.take();
            if (event == null) {
                break;
            }
            tellCore(switch (event) {
                case ReplicatedLog.Event.Committed committed -> committed(committed);
                case ReplicatedLog.Event.Leads leads -> {
                    leadership = ++leaderships;
                    yield new FromLog.Leads(leaderships);
                }
                case ReplicatedLog.Event.Follows follows -> {
                    stopLeading();
                    yield new FromLog.Follows();
                }
            });
            heard++;
        }
        return heard;
    }

    private void tellCore(FromLog told) {
        durableWaiting.incrementAndGet();
        durable.add(told);
        coreWakeup.signal();
    }

    private FromLog.Batch committed(ReplicatedLog.Event.Committed committed) throws StorageException {
        sequence = committed.sequence();
        if (committed.own()) {
            FromLog.Batch mine = Objects.requireNonNull(proposed, "an entry of this node that it has not proposed");
            proposed = null;
            return mine;
        }
        int bytes = committed.payload().remaining();
        try {
            return new FromLog.Batch(reader.read(committed.sequence(), committed.payload()), List.of(), false, bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException(StorageException.Kind.DAMAGED,
                    "log entry " + committed.sequence() + " cannot be read: " + e.getMessage(), e);
        }
    }

    private void stopLeading() {
        leadership = 0;
        FromLog.Batch mine = proposed;
        proposed = null;
        if (mine != null) {
            mine.pending().forEach(one -> one.abandon("this node stopped leading: the outcome is unknown"));
        }
        ingress.abandon(NOT_LEADING);
    }

    /** Proposes the waiting commands, if this node may. */
    private int lead() throws StorageException {
        if (leadership == 0) {
            // Reject commands that arrived after leadership was lost, including late results of calls.
            ingress.abandon(NOT_LEADING);
            // A leader releases space with its next entry. A follower proposes none, and its log would grow for ever.
            release();
            // A follower that has room can take over from a leader that has none.
            checkFreeBytes();
            return 0;
        }
        takeOverIfDue();
        if (proposesFor != leadership || proposed != null || durableWaiting.get() >= MAX_DURABLE) {
            return 0;
        }
        if (logTight) {
            // Space may become free without a new entry. Begin is refused until that is noticed.
            release();
            checkFreeBytes();
        }
        if (ingress.isEmpty() && !tickIsDue()) {
            // An idle leader has no next entry to release space with, and a node without a log may wait for a snapshot.
            release();
            return 0;
        }
        // On a busy machine the threads that are about to add commands run first, and share the sync. An idle one loses nothing.
        Thread.yield();
        List<Pending> pending = ingress.drain();
        proposeEntry(pending);
        takeEvents();
        return pending.size() + 1;
    }

    private void takeOverIfDue() {
        TakeOver due = takeOver;
        if (due == null) {
            return;
        }
        takeOver = null;
        if (due.leadership == leadership) {
            proposesFor = due.leadership;
            logicalClock = new LogicalClock(due.nowMillis, clock.nanos());
            // Commands that are left from an earlier leadership must not be proposed.
            ingress.abandon(NOT_LEADING);
            ingress.putFirst(Pending.ofEngine(due.first));
        }
    }

    private void proposeEntry(List<Pending> pending) throws StorageException {
        List<Command> commands = new ArrayList<>(pending.size());
        List<byte[]> encoded = new ArrayList<>(pending.size());
        for (Pending one : pending) {
            commands.add(one.command());
            encoded.add(one.encoded());
        }
        Entry entry = new Entry(sequence + 1, logicalNowMillis(), clock.wallMillis(), commands);
        ByteBuffer payload = writer.write(entry.nowMillis(), entry.wallMillis(), encoded);
        proposed = new FromLog.Batch(entry, pending, true, payload.remaining());
        release();
        log.propose(entry.sequence(), payload);
        checkFreeBytes();
    }

    private void release() throws StorageException {
        long through = releasableThrough;
        if (through > releasedThrough) {
            releasedThrough = through;
            log.releaseThrough(through);
        }
    }

    /** Only when the core has applied everything: before that its next timer is unknown. */
    private boolean tickIsDue() {
        return appliedSequence == sequence && nextWakeAtMillis <= logicalNowMillis();
    }

    /** Thread-safe once started. */
    long logicalNowMillis() {
        return logicalClock.millis(clock.nanos());
    }

    @Override
    public long idleNanos() {
        if (failed || durableWaiting.get() >= MAX_DURABLE) {
            return Long.MAX_VALUE;
        }
        if (log.hasNext() || takeOver != null) {
            return 0;
        }
        if (leadership != 0 && (proposesFor != leadership || proposed != null)) {
            return Long.MAX_VALUE;
        }
        if (!ingress.isEmpty()) {
            return 0;
        }
        long wakeAt = nextWakeAtMillis;
        if (leadership == 0 || appliedSequence != sequence || wakeAt == Long.MAX_VALUE) {
            return deferred.dueInNanos();
        }
        return Math.min(deferred.dueInNanos(), logicalClock.nanosUntil(wakeAt, clock.nanos()));
    }

    /** Another part has failed: accepts nothing more. The agent's thread answers the waiting callers. Thread-safe. */
    void giveUp() {
        failed = true;
        wakeup.signal();
    }

    private void fail(StorageException cause) {
        failed = true;
        onFailure.accept(cause);
        abandonAll("the log failed: the outcome is unknown (" + cause.getMessage() + ")");
    }

    /** Stops. Waiting callers learn that the outcome is unknown. Called by the agent's thread. */
    void stop() {
        failed = true;
        abandonAll("the server is stopping: the outcome is unknown");
    }

    private void abandonAll(String why) {
        FromLog.Batch mine = proposed;
        proposed = null;
        if (mine != null) {
            mine.pending().forEach(one -> one.abandon(why));
        }
        ingress.abandon(why);
    }
}

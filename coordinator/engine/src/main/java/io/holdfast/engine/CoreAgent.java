package io.holdfast.engine;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.Finished;
import io.holdfast.core.Healing;
import io.holdfast.core.Limits;
import io.holdfast.core.Outcome;
import io.holdfast.core.Reply;
import io.holdfast.core.Snapshot;
import io.holdfast.core.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/** Owns the core: applies durable entries and carries out their effects in the order of {@link Outcome}. */
final class CoreAgent implements Agent {

    private static final int MAX_TASKS_PER_POLL = 256;

    private Core core = new Core();
    private final PayloadStore bodies;
    private final Wakeup wakeup;
    private final Queries queries;
    /** Tasks for the agent's thread that run whether or not this node leads. */
    private final Queue<Runnable> tasks;
    private final Map<String, List<CompletableFuture<@Nullable Transaction>>> watchers = new HashMap<>();
    private final Followers followers = new Followers();
    private final ChangeFeeds feeds = new ChangeFeeds();
    private final UnfinishedReporter unfinished = new UnfinishedReporter();
    private final LogAgent logAgent;
    private final DispatchAgent dispatch;
    private final StoreAgent store;
    private final ArchiveLookups lookups;
    private final EngineOptions.SnapshotOptions options;
    private final Limits limits;
    private final SplittableRandom salts;
    private final Duties duties;
    /** The number of the current leadership; 0 while this node does not lead. */
    private long leadership;
    /** Whether the boot of this leadership is in the log. No participant is called before. */
    private boolean serving;
    private long salt;
    /** Bytes of the entries that are in no snapshot yet. */
    private long bytesSinceSnapshot;
    private long sequenceOfSnapshot;
    private Healing healedByReplay = Healing.NONE;
    /** Whether any transaction has left the core. Before that the archive is not searched. */
    private volatile boolean someHaveLeft;
    private volatile int activeVersion;
    /** The action that waits for a snapshot; null for none. */
    private @Nullable AtSnapshot asked;

    /** What the rest of the engine does for a leader. Called on the agent's thread. */
    interface Duties {
        /** The boot with this salt is in the log: commands are accepted from now on. */
        void begin(long salt);

        /** This node no longer leads. */
        void end();
    }

    /**
     * @param salts  for the boots; they make ids unique
     * @param duties called when this node begins and ceases to accept commands
     */
    CoreAgent(PayloadStore bodies, Wakeup wakeup, Queries queries, LogAgent logAgent, DispatchAgent dispatch,
            StoreAgent store,
            ArchiveLookups lookups, EngineOptions options, SplittableRandom salts, Duties duties) {
        this.bodies = bodies;
        this.wakeup = wakeup;
        this.logAgent = logAgent;
        this.dispatch = dispatch;
        this.store = store;
        this.lookups = lookups;
        this.options = options.snapshots();
        this.limits = options.limits();
        this.salts = salts;
        this.duties = duties;
        this.queries = queries;
        this.tasks = new MpscAtomicArrayQueue<>(options.maxWaiting());
    }

    /** Continues from the recovered state. Called before the first poll. */
    void start(Core recovered, long replayedBytes) {
        core = recovered;
        healedByReplay = recovered.healing();
        bytesSinceSnapshot = replayedBytes;
        sequenceOfSnapshot = recovered.sequence();
        someHaveLeft = core.evictedThrough() > 0;
        activeVersion = core.activeVersion();
    }

    /** Only for queries and tasks, which run on the agent's thread. */
    Core core() {
        return core;
    }

    /** What timers have done since the recovery. Called by queries. */
    Healing healingSinceStart() {
        return core.healing().since(healedByReplay);
    }

    /** Whether some finished transactions may exist only in the archive. Thread-safe. */
    boolean someHaveLeft() {
        return someHaveLeft;
    }

    /** The rules by which entries are applied now. Thread-safe. */
    int activeVersion() {
        return activeVersion;
    }

    /** Whether this node leads and its boot is in the log. */
    boolean isServing() {
        return serving;
    }

    /** Runs a task on the agent's thread, whether or not this node leads. Thread-safe; false if too many tasks wait. */
    boolean run(Runnable task) {
        boolean taken = tasks.offer(task);
        wakeup.signal();
        return taken;
    }

    /** Thread-safe. */
    void reportUnfinishedTo(UnfinishedListener listener) {
        unfinished.setListener(listener);
        wakeup.signal();
    }

    /** Completes {@code watcher} when the transaction is finished. Called by queries. */
    void watch(String gid, CompletableFuture<@Nullable Transaction> watcher) {
        Transaction now = core.find(gid);
        if (now == null && someHaveLeft) {
            Futures.<@Nullable Finished, @Nullable Transaction>relay(store.find(gid), watcher,
                    found -> found == null ? null : found.transaction());
        } else if (now == null || now.state().isFinished()) {
            watcher.complete(now);
        } else {
            watchers.computeIfAbsent(gid, g -> new ArrayList<>(1)).add(watcher);
        }
    }

    /** Removes a watcher that gave up. Called by queries. */
    void unwatch(String gid, CompletableFuture<@Nullable Transaction> watcher) {
        List<CompletableFuture<@Nullable Transaction>> ofGid = watchers.get(gid);
        if (ofGid != null && ofGid.remove(watcher) && ofGid.isEmpty()) {
            watchers.remove(gid);
        }
    }

    /** Bytes of the entries that are in no snapshot yet. Called by queries. */
    long bytesSinceSnapshot() {
        return bytesSinceSnapshot;
    }

    /** Takes a snapshot as soon as no other is under way. Called by queries. */
    void snapshotFor(AtSnapshot wanted) {
        if (asked != null) {
            wanted.refuse("another operation is waiting for a snapshot");
        } else {
            asked = wanted;
            snapshotIfAsked();
        }
    }

    private void snapshotIfAsked() {
        AtSnapshot wanted = asked;
        if (wanted != null && !store.isSnapshotUnderWay()) {
            asked = null;
            bytesSinceSnapshot = 0;
            sequenceOfSnapshot = core.sequence();
            Snapshot snapshot = core.snapshot();
            store.snapshot(snapshot, bodies.of(snapshot.changed()), wanted);
        }
    }

    /** Reports each change to {@code watcher} until the transaction is finished. Called by queries. */
    void follow(String gid, Consumer<Transaction> watcher, CompletableFuture<Coordinator.@Nullable Watch> started) {
        Transaction now = core.find(gid);
        if (now == null && someHaveLeft) {
            Futures.<@Nullable Finished, Coordinator.@Nullable Watch>relay(store.find(gid), started,
                    found -> found == null ? null : Followers.toldAlready(found.transaction(), watcher));
        } else if (now == null) {
            started.complete(null);
        } else if (now.state().isFinished()) {
            started.complete(Followers.toldAlready(now, watcher));
        } else {
            followers.add(gid, watcher);
            watcher.accept(now);
            started.complete(() -> run(() -> followers.remove(gid, watcher)));
        }
    }

    /** Called by queries. */
    void openFeed(String gidPrefix, CompletableFuture<ChangeFeed> opened) {
        if (leadership == 0) {
            opened.completeExceptionally(
                    new Coordinator.EngineUnavailable("this node is not the leader: retry at the leader"));
        } else {
            feeds.open(gidPrefix, opened);
        }
    }

    @Override
    public String name() {
        return "core";
    }

    @Override
    public boolean writesToDisk() {
        return false;
    }

    @Override
    public Wakeup wakeup() {
        return wakeup;
    }

    @Override
    public int poll() {
        unfinished.poll(core);
        int done = 0;
        while (!store.isBehind()) {
            FromLog told = logAgent.takeDurable();
            if (told == null) {
                break;
            }
            switch (told) {
                case FromLog.Batch batch -> apply(batch);
                case FromLog.Leads leads -> lead(leads.leadership());
                case FromLog.Follows follows -> follow();
            }
            done++;
        }
        for (int i = 0; i < MAX_TASKS_PER_POLL; i++) {
            Runnable task = tasks.poll();
            if (task == null) {
                break;
            }
            task.run();
            done++;
        }
        // Every entry that was durable when a query arrived has been applied by now, so clients read their own writes.
        done += queries.poll(core.sequence());
        snapshotIfAsked();
        return done;
    }

    /** All entries of earlier leaders have been applied. Proposes the boot of this leadership. */
    private void lead(long number) {
        leadership = number;
        salt = salts.nextLong();
        logAgent.takeOver(number, core.nowMillis(), new Command.Boot(core.bootNumber() + 1, salt, limits));
    }

    /** The boot, the first entry of this leadership, has been applied. The owed calls follow from the state alone. */
    private void serve() {
        serving = true;
        List<Outcome.Obligation> owed = new ArrayList<>();
        core.forEachObligation(owed::add);
        dispatch.takeOver(core.bootNumber(), owed);
        logAgent.open(leadership);
        duties.begin(salt);
    }

    private void follow() {
        leadership = 0;
        serving = false;
        dispatch.stepDown();
        duties.end();
        feeds.closeAll();
    }

    private void apply(FromLog.Batch batch) {
        // A listener that was set before these commands were submitted must see them.
        unfinished.poll(core);
        Outcome stepped = core.step(batch.entry());
        unfinished.applied(core, stepped);
        if (activeVersion != core.activeVersion()) {
            activeVersion = core.activeVersion();
        }
        for (Outcome.StoredPayload body : stepped.kept()) {
            bodies.keep(body);
        }
        Outcome outcome = stepped.with(PayloadsAtEnd.added(stepped.finished(), bodies::payloadInHeap));
        if (serving && !batch.own()) {
            // Another node leads, although the log has not said so yet. That node takes its calls for first attempts.
            dispatch.stepDown();
        }
        if (serving && batch.own()) {
            dispatch.update(outcome, bodies);
        } else {
            outcome.finished().forEach(finished -> bodies.drop(finished.transaction().gid()));
        }
        if (!outcome.finished().isEmpty()) {
            store.archive(outcome.finished());
        }
        if (!outcome.evicted().isEmpty()) {
            someHaveLeft = true;
        }
        logAgent.applied(batch.entry().sequence(), outcome.nextWakeAtMillis());
        if (batch.own() && leadership != 0 && !serving) {
            serve();
        }
        List<Pending> pending = batch.pending();
        for (int i = 0; i < pending.size(); i++) {
            CompletableFuture<Reply> reply = pending.get(i).reply();
            if (reply != null) {
                answer(pending.get(i).command(), outcome.replies().get(i), reply);
            }
        }
        if (!watchers.isEmpty()) {
            tellWatchers(outcome.changed());
        }
        followers.tell(outcome.changed());
        feeds.publish(outcome.changed());
        snapshotIfDue(batch.bytes());
    }

    /** A transaction that the core does not know may be in the archive. */
    private void answer(Command command, Reply said, CompletableFuture<Reply> reply) {
        if (said instanceof Reply.LookAgain && command instanceof Command.Begin begin) {
            lookups.begin(begin, reply);
        } else if (someHaveLeft && said instanceof Reply.Refused refused && refused.code() == ErrorCode.NOT_FOUND) {
            lookups.unknown(command, said, reply);
        } else {
            reply.complete(said);
        }
    }

    private void snapshotIfDue(int bytes) {
        bytesSinceSnapshot += bytes;
        if (!store.isSnapshotUnderWay() && (bytesSinceSnapshot >= options.snapshotBytes()
                || core.sequence() - sequenceOfSnapshot >= options.snapshotEntries()
                || core.changedSinceSnapshot() >= options.snapshotTransactions())) {
            bytesSinceSnapshot = 0;
            sequenceOfSnapshot = core.sequence();
            Snapshot snapshot = core.snapshot();
            store.snapshot(snapshot, bodies.of(snapshot.changed()));
        }
    }

    private void tellWatchers(List<Transaction> changed) {
        for (Transaction transaction : changed) {
            if (transaction.state().isFinished()) {
                List<CompletableFuture<@Nullable Transaction>> waiting = watchers.remove(transaction.gid());
                if (waiting != null) {
                    waiting.forEach(watcher -> watcher.complete(transaction));
                }
            }
        }
    }

    @Override
    public long idleNanos() {
        boolean maySnapshot = asked != null && !store.isSnapshotUnderWay();
        boolean mayApply = logAgent.hasDurable() && !store.isBehind();
        return mayApply || !tasks.isEmpty() || !unfinished.isIdle() || !queries.isIdle(core.sequence()) || maySnapshot
                ? 0
                : Long.MAX_VALUE;
    }

    /** Applies the remaining durable entries without calling participants, so that the last snapshot covers the whole log. */
    void finish() {
        leadership = 0;
        serving = false;
        for (FromLog told = logAgent.takeDurable(); told != null; told = logAgent.takeDurable()) {
            if (told instanceof FromLog.Batch batch) {
                apply(batch);
            }
        }
    }

    /** Fails everything that waits, because its outcome is unknown. Called by the agent's thread. */
    void stop(String why) {
        for (FromLog told = logAgent.takeDurable(); told != null; told = logAgent.takeDurable()) {
            if (told instanceof FromLog.Batch batch) {
                batch.pending().forEach(one -> one.abandon(why));
            }
        }
        watchers.values().forEach(list -> list.forEach(
                watcher -> watcher.completeExceptionally(new Coordinator.EngineUnavailable(why))));
        watchers.clear();
        feeds.closeAll();
        if (asked != null) {
            asked.refuse(why);
            asked = null;
        }
        queries.stop(why);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }
}

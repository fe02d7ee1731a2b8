package io.holdfast.engine;

import io.holdfast.api.Operation;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.LockSummary;
import io.holdfast.core.Outcome.StoredPayload;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Snapshot;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.LockHolder;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.engine.dispatch.Dispatcher;
import io.holdfast.engine.dispatch.Outbox;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One node: log, core, store and dispatcher behind the {@link Coordinator} interface.
 * <p>
 * Lifecycle: the constructor, {@link #recover} once, then {@link #agents} are polled, each by one thread (or all by
 * one), until {@link #close}. A command passes these steps in this order:
 * <ol>
 * <li>the submitting thread encodes the command and queues it;
 * <li>the log agent writes and syncs all queued commands as one entry;
 * <li>the core agent applies the entry, keeps payloads, passes owed calls to the dispatcher and finished transactions
 * to the store, and sends replies;
 * <li>the dispatcher calls participants; their definite answers come back as commands;
 * <li>from time to time the core agent passes a snapshot to the store agent; once it is durable, the log reuses its
 * space.
 * </ol>
 * A decision is therefore durable before any call or reply leaves the process (guarantees G1 and G6).
 */
public final class Engine implements Coordinator, CallHistory, AutoCloseable {

    private final ReplicatedLog log;
    private final Clock clock;
    private final EngineOptions options;
    private final Store store;
    private final PayloadStore bodies;
    private final Dispatcher dispatcher;
    private final LogAgent logAgent;
    private final CoreAgent coreAgent;
    private final DispatchAgent dispatch;
    private final StoreAgent storeAgent;
    private final ArchiveLookups lookups;
    private final EarlierRules earlierRules;
    private final QueryRunner runner;
    private final TransactionQueries transactions;
    private final FigureCollector figures;
    private final Consumer<StorageException> onFailure;
    private Core core = new Core();
    private long replayedBytes;
    private long storeRecoveryNanos;
    private boolean recovering;
    private @Nullable StorageException failedToRecover;
    private volatile @Nullable GidIssuer gids;
    private volatile boolean failed;
    private volatile boolean serving;
    private Consumer<Boolean> watcher = on -> {
    };

    /** A single node with a log of its own: it leads from {@link #recover} to {@link #close}. */
    public Engine(Log log, Store store, Participants participants, Clock clock, RandomGenerator random,
            EngineOptions options, Consumer<StorageException> onFailure) {
        this(new OneCopy(log), store, participants, clock, random, options, onFailure);
    }

    /**
     * A node of a group. While it does not lead, it applies the entries of the leader and fails commands and queries
     * with {@link EngineUnavailable}.
     *
     * @param random    for jitter and for the salt of ids; used by the dispatcher's thread after {@link #recover}
     * @param onFailure called once, on the agent's thread, when log or store fail: nothing is acknowledged or called
     *                  from then on, and the process has to end
     */
    public Engine(ReplicatedLog log, Store store, Participants participants, Clock clock, RandomGenerator random,
            EngineOptions options, Consumer<StorageException> onFailure) {
        this.log = log;
        this.store = store;
        this.bodies = new PayloadStore(store);
        this.clock = clock;
        this.options = options;
        this.onFailure = onFailure;
        Wakeup coreWakeup = new Wakeup();
        this.storeAgent = new StoreAgent(store, bodies, clock, options, coreWakeup, new StoreAgent.Events() {
            @Override
            public void snapshotDurable(long sequence) {
                logAgent.releaseThrough(sequence);
            }

            @Override
            public void failed(StorageException cause) {
                fail(cause);
            }
        });
        this.logAgent = new LogAgent(log, clock, options, coreWakeup, storeAgent::isTight, this::fail);
        this.dispatcher = new Dispatcher(participants, new DispatcherOutbox(), clock, random, options.dispatch());
        this.dispatch = new DispatchAgent(dispatcher);
        participants.whenThereIsRoom(dispatch.wakeup()::signal);
        participants
                .whenReachable((address, partition) -> dispatch.tell(() -> dispatcher.reachable(address, partition)));
        this.lookups = new ArchiveLookups(storeAgent, logAgent);
        this.earlierRules = new EarlierRules(this, lookups, this::logged);
        Queries queries = new Queries(options.maxWaiting(), log, coreWakeup);
        this.coreAgent = new CoreAgent(bodies, coreWakeup, queries, logAgent, dispatch, storeAgent, lookups, options,
                new SplittableRandom(random.nextLong()), new CoreAgent.Duties() {
                    @Override
                    public void begin(long salt) {
                        gids = new GidIssuer(clock, salt, logAgent::appliedSequence);
                        long inherited = core.sequence();
                        dispatch.tell(() -> dispatcher.recorder().inheritedThrough(inherited));
                        setServing(true);
                    }

                    @Override
                    public void end() {
                        setServing(false);
                    }
                });
        this.runner = new QueryRunner(queries, logAgent, coreAgent, this::hasFailed);
        this.transactions = new TransactionQueries(runner, logAgent, coreAgent, dispatch, dispatcher, storeAgent,
                bodies);
        this.figures = new FigureCollector(runner, logAgent, coreAgent, dispatch, dispatcher, storeAgent, clock,
                options);
    }

    /**
     * Restores the last snapshot from the store and replays the log after it. A leader then logs its boot; the owed
     * calls follow from the state alone.
     *
     * @throws StorageException if log or store are damaged, in use or do not belong together, or if the boot cannot be
     *                          logged
     */
    public void recover() throws StorageException {
        long beganNanos = clock.nanos();
        core = store.recover();
        storeRecoveryNanos = clock.nanos() - beganNanos;
        Replay replay = new Replay(core);
        long keptBySnapshot = core.finishedOrdinals() - core.finishedKept();
        long last = log.recover(replay.snapshotSequence(), new Log.EntryVisitor() {
            @Override
            public void entry(long sequence, ByteBuffer payload) throws StorageException {
                replayedBytes += payload.remaining();
                Replay.retain(replay.apply(sequence, payload), bodies, store);
            }

            @Override
            public void lastSkipped(ByteBuffer payload) throws StorageException {
                replay.requireSameHistory(payload);
            }
        });
        replay.end(last);
        storeAgent.start(keptBySnapshot, core.finishedOrdinals());
        coreAgent.start(core, replayedBytes);
        logAgent.start(core.sequence(), core.nowMillis());
        leadIfAlone(replay.snapshotSequence() == 0);
    }

    /** Takes over if the log reports leadership at once. Commands are then accepted when {@link #recover} returns. */
    private void leadIfAlone(boolean storeIsNew) throws StorageException {
        recovering = true;
        pollAll();
        if (!log.isShared() && coreAgent.isServing() && core.activeVersion() < Core.VERSION) {
            logAgent.propose(new Command.Activate(Core.VERSION));
            pollAll();
        }
        if (storeIsNew && coreAgent.isServing()) {
            // The snapshot tells the store that a log exists, so that a lost log is not mistaken for a new one
            // (guarantee G9).
            coreAgent.snapshotFor(new AtSnapshot(() -> {
            }));
            pollAll();
        }
        recovering = false;
    }

    private void pollAll() throws StorageException {
        while (logAgent.poll() + coreAgent.poll() + storeAgent.poll() > 0) {
            // The work of one agent may create work for another.
        }
        if (failedToRecover != null) {
            throw failedToRecover;
        }
    }

    /** The part of {@link #recover} that read the last snapshot; the rest replayed the log. */
    public long storeRecoveryNanos() {
        return storeRecoveryNanos;
    }

    /** The agents to poll: log, core, dispatcher and store, in the order in which a command passes them. */
    public List<Agent> agents() {
        return List.of(logAgent, coreAgent, dispatch, storeAgent);
    }

    private void fail(StorageException cause) {
        failed = true;
        dispatch.stop();
        storeAgent.stop();
        logAgent.giveUp();
        if (recovering) {
            failedToRecover = cause;
        } else {
            onFailure.accept(cause);
        }
    }

    private void setServing(boolean on) {
        serving = on;
        watcher.accept(on);
    }

    /** Whether this node leads, to its knowledge, and accepts commands. Thread-safe. */
    public boolean isServing() {
        return serving && !failed;
    }

    /** @param changed called on an agent's thread whenever {@link #isServing} changes. Set before {@link #recover} */
    public void watchServing(Consumer<Boolean> changed) {
        watcher = changed;
    }

    @Override
    public int activeVersion() {
        return coreAgent.activeVersion();
    }

    @Override
    public void reportUnfinishedTo(UnfinishedListener listener) {
        coreAgent.reportUnfinishedTo(listener);
    }

    /** Whether this node has disk space for new transactions, even while another node leads. Thread-safe. */
    public boolean hasRoom() {
        return logAgent.hasRoom();
    }

    /** Whether other nodes have room for new transactions. If not, only begin is refused. Thread-safe. */
    public void allowNew(boolean allowed) {
        logAgent.allowNew(allowed);
    }

    /** Whether log or store have failed. Nothing is acknowledged or called any more. */
    public boolean hasFailed() {
        return failed;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        return coreAgent.activeVersion() < Core.VERSION ? earlierRules.submit(command) : logged(command);
    }

    private CompletableFuture<Reply> logged(Command command) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        if (command instanceof Command.Begin begin && coreAgent.someHaveLeft()) {
            begin(begin, reply);
        } else {
            logAgent.submit(command, reply);
        }
        return reply;
    }

    /** Searches the archive first if it may hold the gid, because the core would send such a begin back. */
    private void begin(Command.Begin begin, CompletableFuture<Reply> reply) {
        GidIssuer issuer = gids;
        // A new gid may come with a business key that exists.
        boolean keyed = !begin.attributes().businessKey().isEmpty();
        long unusedThrough = issuer == null || keyed ? -1 : issuer.unusedThrough(begin.gid());
        if (unusedThrough >= 0) {
            logAgent.submit(begin.withLookedAt(unusedThrough), reply);
        } else {
            lookups.begin(begin, reply);
        }
    }

    @Override
    public String newGid() {
        GidIssuer issuer = gids;
        if (issuer == null) {
            throw new EngineUnavailable("this node has not been the leader yet");
        }
        return issuer.next();
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        return transactions.find(gid);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        CompletableFuture<@Nullable Transaction> found = new CompletableFuture<>();
        runner.run(found, () -> found.complete(core.find(gid)));
        return found;
    }

    @Override
    public CompletableFuture<Page> list(ListQuery query) {
        return transactions.list(query);
    }

    @Override
    public CompletableFuture<@Nullable Watch> watch(String gid, Consumer<Transaction> watcher) {
        CompletableFuture<@Nullable Watch> started = new CompletableFuture<>();
        runner.ask(started, () -> coreAgent.follow(gid, watcher, started));
        return started;
    }

    @Override
    public CompletableFuture<ChangeFeed> openFeed(String gidPrefix) {
        CompletableFuture<ChangeFeed> opened = new CompletableFuture<>();
        runner.ask(opened, () -> coreAgent.openFeed(gidPrefix, opened));
        return opened;
    }

    @Override
    public CompletableFuture<AuditPage> audit(AuditQuery query) {
        return transactions.audit(query);
    }

    @Override
    public CompletableFuture<@Nullable Payload> tryResult(String gid, int branchIndex) {
        return storeAgent.ask(from -> bodies.tryResult(gid, branchIndex));
    }

    @Override
    public CompletableFuture<List<LockHolder>> lockHolders(String gid, RowLocks rows) {
        return runner.read(state -> state.lockHolders(gid, rows));
    }

    @Override
    public CompletableFuture<LockSummary> locks(int most) {
        return runner.read(state -> state.locks(most));
    }

    @Override
    public CompletableFuture<List<StoredValue>> values(String namespace, String firstKey, int most) {
        return runner.read(state -> state.values(namespace, firstKey, most));
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenFinished(String gid) {
        CompletableFuture<@Nullable Transaction> finished = new CompletableFuture<>();
        runner.ask(finished, () -> coreAgent.watch(gid, finished));
        unwatchOnError(gid, finished);
        return finished;
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenDelivered(Transaction decided) {
        CompletableFuture<@Nullable Transaction> delivered = new CompletableFuture<>();
        dispatch.tell(() -> dispatcher.awaitConfirms(decided, () -> delivered.complete(decided)));
        runner.run(delivered, () -> coreAgent.watch(decided.gid(), delivered));
        unwatchOnError(decided.gid(), delivered);
        return delivered;
    }

    /** A caller that gives up, for example after a timeout, must not leave its watcher behind. */
    private void unwatchOnError(String gid, CompletableFuture<@Nullable Transaction> watcher) {
        var unused = watcher.whenComplete((transaction, error) -> {
            if (error != null) {
                coreAgent.run(() -> coreAgent.unwatch(gid, watcher));
            }
        });
    }

    /**
     * Takes a snapshot now. Once it is durable, {@code action} can read the store, on the store's thread, before
     * anything else is written there. All other users of the store wait meanwhile.
     *
     * @return the snapshot. Fails with {@link EngineUnavailable} if there is none, because the engine stops, another
     *         action waits for one, or only the reserved disk space is left; or with the exception of {@code action}
     */
    public CompletableFuture<Snapshot.Header> atSnapshot(AtSnapshot.Action action) {
        AtSnapshot asked = new AtSnapshot(action);
        if (storeAgent.isTight()) {
            asked.refuse("the disk has less than " + options.snapshots().minFreeBytes()
                    + " bytes left, which are reserved for accepted transactions");
        } else {
            runner.run(asked.done(), () -> coreAgent.snapshotFor(asked));
        }
        return asked.done();
    }

    /** Starts no more calls to participants; those under way may end. Thread-safe. */
    public void drain() {
        dispatch.tell(dispatcher::drain);
    }

    /** Approximate figures for health checks and metrics, taken on the agents' threads. */
    public CompletableFuture<EngineFigures> figures() {
        return figures.collect();
    }

    @Override
    public CompletableFuture<Attempts> attempts(Transaction transaction) {
        return askDispatcher(() -> dispatcher.recorder().attempts(transaction));
    }

    @Override
    public CompletableFuture<ParticipantList> participants() {
        return askDispatcher(dispatcher::participants);
    }

    private <T> CompletableFuture<T> askDispatcher(Supplier<T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        runner.ask(result, () -> dispatch.ask(result, () -> result.complete(query.get())));
        return result;
    }

    /** The core, for the simulator and tests, which poll the agents on their own thread. */
    public Core core() {
        return core;
    }

    /**
     * Stops. Called when no thread polls the agents any more. Waiting callers learn that the outcome is unknown.
     *
     * @throws StorageException if the clean stop could not be marked
     */
    @Override
    public void close() throws StorageException {
        boolean clean = !failed;
        failed = true;
        dispatch.stop();
        logAgent.stop();
        if (clean) {
            coreAgent.finish();
        }
        coreAgent.stop("the server is stopping: the outcome is unknown");
        dispatch.refuseWaiting();
        try {
            if (clean) {
                lastSnapshot();
                log.close();
            }
        } finally {
            storeAgent.stop();
            storeAgent.refuseWaiting("the server is stopping");
            store.close();
        }
    }

    /** Saves a snapshot, so that the next start has nothing to replay. */
    private void lastSnapshot() throws StorageException {
        storeAgent.finish();
        Snapshot snapshot = core.snapshot();
        List<StoredPayload> taken = bodies.of(snapshot.changed());
        store.snapshot(snapshot, taken);
        bodies.parked(taken);
        log.releaseThrough(snapshot.header().sequence());
    }

    /** Connects the dispatcher to the log and the payloads. */
    private final class DispatcherOutbox implements Outbox {

        @Override
        public void propose(Command command) {
            logAgent.propose(command);
        }

        @Override
        public void proposeSoon(Command command) {
            logAgent.proposeSoon(command);
        }

        @Override
        public CompletableFuture<Reply> submit(Command command) {
            return Engine.this.submit(command);
        }

        @Override
        public void resolve(Transaction prepared, Command.Resolve decision) {
            logAgent.propose(earlierRules.forActiveRules(decision, prepared));
        }

        @Override
        public int activeVersion() {
            return Engine.this.activeVersion();
        }

        @Override
        public long logicalNowMillis() {
            return logAgent.logicalNowMillis();
        }

        @Override
        public void ended(Object ticket, Participants.Result result) {
            dispatch.tell(() -> dispatcher.ended(ticket, result));
        }

        @Override
        public Payload body(Transaction transaction, int branchIndex, Operation operation)
                throws StorageException {
            return bodies.forCall(transaction, branchIndex, operation);
        }
    }
}

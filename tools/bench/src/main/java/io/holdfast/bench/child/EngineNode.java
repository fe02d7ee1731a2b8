package io.holdfast.bench.child;

import io.holdfast.core.Command;
import io.holdfast.core.Limits;
import io.holdfast.core.Reply;
import io.holdfast.engine.Clock;
import io.holdfast.engine.Engine;
import io.holdfast.engine.EngineFigures;
import io.holdfast.engine.EngineOptions;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.engine.Participants;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.Store;
import io.holdfast.engine.runner.EngineThreads;
import io.holdfast.log.FileLog;
import io.holdfast.log.FileLogOptions;
import io.holdfast.log.NioDisk;
import io.holdfast.raft.RaftLog;
import io.holdfast.raft.RaftSettings;
import io.holdfast.store.RocksStore;
import io.holdfast.store.StoreOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** An engine as in the server, on real files, without network interfaces and participants. Thread-safe. */
final class EngineNode implements AutoCloseable {

    private static final int LANES = 1_024;
    /** Spare capacity for filling a directory and for the measurement. */
    private static final int SPARE_TRANSACTIONS = 100_000;
    private static final long REPLY_SECONDS = 120;

    private final Engine engine;
    private final EngineThreads threads;

    /**
     * @param directory will contain the directories {@code log} and {@code store}, like the data directory of a server
     */
    EngineNode(Path directory, EngineOptions options) throws StorageException {
        this(new Engine(
                new FileLog(NioDisk.open(directory.resolve("log")), FileLogOptions.DEFAULT,
                        RandomGenerator.getDefault(), FileLog.ASIDE),
                store(directory), EngineNode::noCall, Clock.SYSTEM, RandomGenerator.getDefault(), options,
                EngineNode::die));
    }

    private EngineNode(Engine engine) throws StorageException {
        this.engine = engine;
        engine.recover();
        threads = new EngineThreads(engine, EngineNode::die);
    }

    /** A node of a group, whose peers replicate the log. */
    static EngineNode ofGroup(Path directory, RaftSettings settings) throws StorageException {
        RaftLog log = new RaftLog(settings, (leader, firstIndex) -> die(new IllegalStateException(
                "cannot measure: this node lags so far behind that it needs a snapshot of " + leader)));
        return new EngineNode(new Engine(log, store(directory), EngineNode::noCall, Clock.SYSTEM,
                RandomGenerator.getDefault(), EngineOptions.DEFAULT.withSnapshots(SnapshotOptions.IN_GROUP),
                EngineNode::die));
    }

    /** The default options, with space for so many unfinished transactions. */
    static EngineOptions optionsFor(int unfinished) {
        Limits limits = Limits.DEFAULT;
        return EngineOptions.DEFAULT.withLimits(new Limits(unfinished + SPARE_TRANSACTIONS, limits.maxLiveBytes(),
                limits.maxBranches(), limits.maxFinished()));
    }

    private static Store store(Path directory) throws StorageException {
        return new RocksStore(directory.resolve("store"), StoreOptions.DEFAULT);
    }

    private static void noCall(Participants.Call call, Consumer<Participants.Result> whenDone) {
        throw new IllegalStateException("unexpected call: " + call.gid() + " has no participants");
    }

    private static void die(Throwable failure) {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
    }

    /** Whether it leads and accepts commands. */
    boolean isServing() {
        return engine.isServing();
    }

    String newGid() {
        return engine.newGid();
    }

    /** Returns when the command is durable and applied; throws if it was refused. */
    void submit(Command command) throws Exception {
        expectDone(engine.submit(command).get(REPLY_SECONDS, TimeUnit.SECONDS));
    }

    private static void expectDone(Reply reply) {
        if (!(reply instanceof Reply.Done)) {
            throw new IllegalStateException("refused: " + reply);
        }
    }

    /** One of many similar tasks. */
    interface Work {
        void run(int number) throws Exception;
    }

    /** Does the work for the numbers from {@code from} to {@code below} in parallel, and returns when all of it is done. */
    void forAll(int from, int below, Work work) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> lanes = new ArrayList<>();
            for (int lane = 0; lane < LANES; lane++) {
                int first = from + lane;
                lanes.add(threads.submit(() -> {
                    for (int i = first; i < below; i += LANES) {
                        work.run(i);
                    }
                    return null;
                }));
            }
            for (Future<?> lane : lanes) {
                lane.get();
            }
        }
    }

    /** Logs a command without an effect: it only takes space in the log. */
    void submitForNothing(Command command) throws Exception {
        Reply reply = engine.submit(command).get(REPLY_SECONDS, TimeUnit.SECONDS);
        if (!(reply instanceof Reply.Refused)) {
            throw new IllegalStateException("done: " + reply);
        }
    }

    EngineFigures figures() throws Exception {
        return engine.figures().get(REPLY_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() throws StorageException {
        threads.close();
    }
}

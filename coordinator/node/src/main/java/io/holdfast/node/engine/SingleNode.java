package io.holdfast.node.engine;

import io.holdfast.engine.CallHistory;
import io.holdfast.engine.Clock;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Engine;
import io.holdfast.engine.EngineFigures;
import io.holdfast.engine.Participants;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.engine.runner.EngineThreads;
import io.holdfast.log.FileLog;
import io.holdfast.log.FileLogOptions;
import io.holdfast.log.NioDisk;
import io.holdfast.node.backup.BackupSource;
import io.holdfast.node.backup.HoldAfterRestore;
import io.holdfast.node.cluster.Foundation;
import io.holdfast.node.cluster.FoundationFile;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.store.RocksStore;
import io.holdfast.store.StoreOptions;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A single server: an engine with log and store in the data directory, each agent on its own thread. */
public final class SingleNode implements RunningEngine {

    private static final Logger LOG = LoggerFactory.getLogger(SingleNode.class);

    private final Engine engine;
    private final RocksStore store;
    private final EngineThreads threads;
    private final CompletableFuture<Void> failure;
    private final NodeMetrics metrics;
    private boolean closed;

    private SingleNode(Engine engine, RocksStore store, EngineThreads threads, NodeMetrics metrics,
            CompletableFuture<Void> failure) {
        this.engine = engine;
        this.store = store;
        this.threads = threads;
        this.metrics = metrics;
        this.failure = failure;
    }

    /**
     * Recovers the data directory and starts the engine; blocks until then.
     *
     * @throws StorageException if the directory is in use, damaged, or refuses a write; the message names directory or file
     */
    public static SingleNode start(ServerConfig config, Participants participants) throws StorageException {
        requireNoFoundation(config.data());
        CompletableFuture<Void> failure = new CompletableFuture<>();
        RandomGenerator random = RandomGenerator.of("L64X128MixRandom");
        new HoldAfterRestore(new DataDirectory(config.data())).applyIfScheduled(random);
        FileLog log = new FileLog(NioDisk.open(new DataDirectory(config.data()).log()), FileLogOptions.DEFAULT, random,
                FileLog.ASIDE);
        RocksStore store = new RocksStore(new DataDirectory(config.data()).store(), StoreOptions.DEFAULT);
        TimedLog timed = new TimedLog(log);
        Engine engine = new Engine(timed, store, participants, Clock.SYSTEM, random,
                EngineStart.options(config),
                failure::completeExceptionally);
        long began = System.nanoTime();
        EngineStart.recover(engine, config, List.of(store, log));
        long millis = (System.nanoTime() - began) / 1_000_000;
        long storeMillis = engine.storeRecoveryNanos() / 1_000_000;
        LOG.atInfo().addKeyValue("entries", engine.core().sequence())
                .addKeyValue("unfinished", engine.core().unfinished())
                .addKeyValue("boot", engine.core().bootNumber())
                .addKeyValue("clean", log.stoppedCleanly()).addKeyValue("truncatedBytes", log.truncatedBytes())
                .addKeyValue("millis", millis).addKeyValue("storeMillis", storeMillis)
                .addKeyValue("logMillis", millis - storeMillis).log("recovered");
        EngineThreads threads = EngineStart.threads(engine, failure);
        return new SingleNode(engine, store, threads, new NodeMetrics(engine::figures, () -> store, timed), failure);
    }

    /** Refuses a store that was restored for a group: it has no log, which would be reported as damage. */
    private static void requireNoFoundation(Path data) throws StorageException {
        Foundation foundation = new FoundationFile(data).unused();
        if (foundation != null) {
            throw new StorageException(Kind.FAILED,
                    data + " contains " + foundation
                            + ", restored for a cluster node: configure cluster.members, or restore the backup again"
                            + " without --cluster");
        }
    }

    @Override
    public Coordinator coordinator() {
        return engine;
    }

    @Override
    public CallHistory callHistory() {
        return engine;
    }

    @Override
    public CompletableFuture<EngineFigures> figures() {
        return engine.figures();
    }

    @Override
    public MeterBinder metrics() {
        return metrics;
    }

    @Override
    public BackupSource backupSource() {
        return new BackupSource() {
            @Override
            public CompletableFuture<Kept> keepAside() {
                AtomicReference<@Nullable Path> kept = new AtomicReference<>();
                return engine.atSnapshot(() -> kept.set(store.keepAside()))
                        .thenApply(snapshot -> new Kept(Objects.requireNonNull(kept.get()), snapshot));
            }

            @Override
            public void dropAside() throws StorageException {
                store.dropAside();
            }
        };
    }

    @Override
    public CompletableFuture<Void> failure() {
        return failure;
    }

    @Override
    public void drain() {
        engine.drain();
    }

    @Override
    public synchronized void close() throws StorageException {
        if (!closed) {
            closed = true;
            threads.close();
        }
    }
}

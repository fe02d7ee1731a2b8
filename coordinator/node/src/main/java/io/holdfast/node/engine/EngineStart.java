package io.holdfast.node.engine;

import io.holdfast.engine.Engine;
import io.holdfast.engine.EngineOptions;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.runner.EngineThreads;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.data.FirstStart;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of starting an engine that a single server and a cluster node share. */
final class EngineStart {

    private static final Logger LOG = LoggerFactory.getLogger(EngineStart.class);

    private EngineStart() {
    }

    static EngineOptions options(ServerConfig config) {
        return EngineOptions.DEFAULT.withLimits(config.limits()).withDispatch(config.dispatch())
                .withSnapshots(config.snapshots());
    }

    /** @param storage closed in this order if the recovery fails */
    static void recover(Engine engine, ServerConfig config, List<AutoCloseable> storage) throws StorageException {
        try {
            engine.recover();
        } catch (StorageException | RuntimeException e) {
            for (AutoCloseable part : storage) {
                try {
                    part.close();
                } catch (Exception closing) {
                    e.addSuppressed(closing);
                }
            }
            throw e;
        }
        new FirstStart(config.data()).storeExists(config.mustExist());
    }

    static EngineThreads threads(Engine engine, CompletableFuture<Void> failure) {
        return new EngineThreads(engine, bug -> {
            LOG.atError().setCause(bug).log("an engine thread died: exiting. This is a bug");
            failure.completeExceptionally(bug);
        });
    }
}

package io.holdfast.engine;

import io.holdfast.core.Core;
import io.holdfast.core.Healing;
import io.holdfast.core.LockSummary;
import io.holdfast.engine.dispatch.Dispatcher;
import java.util.concurrent.CompletableFuture;

/** Collects the {@link EngineFigures} on the threads of the agents that own them. Thread-safe. */
final class FigureCollector {

    private final QueryRunner runner;
    private final LogAgent logAgent;
    private final CoreAgent coreAgent;
    private final DispatchAgent dispatch;
    private final Dispatcher dispatcher;
    private final StoreAgent storeAgent;
    private final Clock clock;
    private final EngineOptions options;

    FigureCollector(QueryRunner runner, LogAgent logAgent, CoreAgent coreAgent, DispatchAgent dispatch,
            Dispatcher dispatcher, StoreAgent storeAgent, Clock clock, EngineOptions options) {
        this.runner = runner;
        this.logAgent = logAgent;
        this.coreAgent = coreAgent;
        this.dispatch = dispatch;
        this.dispatcher = dispatcher;
        this.storeAgent = storeAgent;
        this.clock = clock;
        this.options = options;
    }

    CompletableFuture<EngineFigures> collect() {
        CompletableFuture<EngineFigures> figures = new CompletableFuture<>();
        runner.run(figures, () -> {
            EngineFigures.Transactions transactions = transactions(coreAgent.core());
            EngineFigures.Storage storage = storage(coreAgent.core());
            Healing healing = coreAgent.healingSinceStart();
            dispatch.ask(figures,
                    () -> figures.complete(new EngineFigures(transactions, storage, dispatcher.figures(), healing)));
        });
        return figures;
    }

    private EngineFigures.Transactions transactions(Core core) {
        long oldest = core.oldestUnfinishedWallMillis();
        LockSummary locks = core.locks(0);
        return new EngineFigures.Transactions(core.unfinished(), core.limits().maxUnfinished(), core.needAttention(),
                core.paused(), core.held(), oldest == 0 ? 0 : Math.max(0, clock.wallMillis() - oldest),
                core.finishedKept(),
                core.liveBytes(), core.limits().maxLiveBytes(), core.createdOrdinals(), locks.lockedRows(),
                locks.waitingRequests());
    }

    private EngineFigures.Storage storage(Core core) {
        return new EngineFigures.Storage(core.sequence(), logAgent.waiting(), logAgent.logFreeBytes(),
                logAgent.logReservedBytes(), coreAgent.bytesSinceSnapshot(), storeAgent.freeBytes(),
                options.snapshots().minFreeBytes(), storeAgent.snapshots(), storeAgent.expired(),
                storeAgent.expiryAgeMillis(), core.bootNumber() / Replay.BOOTS_SKIPPED);
    }
}

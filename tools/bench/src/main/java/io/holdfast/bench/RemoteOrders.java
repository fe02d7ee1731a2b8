package io.holdfast.bench;

import io.holdfast.api.UnavailableException;
import io.holdfast.bench.child.ChildMain;
import io.holdfast.bench.child.IdleBranches;
import io.holdfast.bench.child.SlowService;
import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.measure.Measured;
import io.holdfast.bench.measure.OpenLoop.Result;
import io.holdfast.bench.process.ChildJvm;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** A Java client whose two-branch TCCs run in two {@link SlowService} processes. */
final class RemoteOrders implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final int RETRY_MILLIS = 200;

    private final Map<String, ChildJvm> services = new LinkedHashMap<>();
    private final Holdfast holdfast;
    private final IdleBranches.Stock stock;
    private final IdleBranches.Money money;

    /** Returns after the first successful order. If it fails, the processes end with the run. */
    RemoteOrders(Run run, String servers, int slots) throws IOException, InterruptedException {
        for (String branch : SlowService.BRANCHES) {
            services.put(branch, run.child(ChildMain.Task.SLOW_SERVICE, branch, servers, slots));
        }
        for (ChildJvm service : services.values()) {
            service.await(START_LIMIT, String.class);
        }
        holdfast = Holdfast.connect(Map.of("holdfast.server", servers));
        stock = holdfast.branch(IdleBranches.Stock.class);
        money = holdfast.branch(IdleBranches.Money.class);
        long giveUpAt = System.nanoTime() + START_LIMIT.toNanos();
        while (place() != Result.USEFUL) {
            if (System.nanoTime() - giveUpAt > 0) {
                close();
                throw new IOException("no order succeeded within " + START_LIMIT.toSeconds() + " s");
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    /** An order is useful if both Confirms ran while its caller waited. */
    Result place() {
        try {
            return switch (IdleBranches.order(holdfast, stock, money)) {
                case Outcome.Confirmed<Void> confirmed -> confirmed.done() ? Result.USEFUL : Result.FAILED;
                case Outcome.Cancelled<Void> cancelled -> classify(cancelled.cause());
                case Outcome.Pending<Void> pending -> Result.FAILED;
            };
        } catch (UnavailableException e) {
            return classify(e);
        }
    }

    private static Result classify(@Nullable Throwable cause) {
        return cause instanceof UnavailableException && String.valueOf(cause.getMessage()).contains("overloaded")
                ? Result.REFUSED
                : Result.FAILED;
    }

    /** @param useful with {@code others}, all orders of the run, including those that were in progress at its end */
    record Round(Measured measured, long useful, long others) {
        double usefulPerSecond() {
            return measured.opsPerSecond() * useful / Math.max(1, useful + others);
        }
    }

    Round closedLoop(int callers, int seconds) throws IOException, InterruptedException {
        LongAdder useful = new LongAdder();
        LongAdder others = new LongAdder();
        Measured measured = Callers.run(new Callers.Plan(callers, 0, seconds * 1_000), CpuTime.ofThisProcess(),
                (caller, round) -> (place() == Result.USEFUL ? useful : others).increment());
        return new Round(measured, useful.sum(), others.sum());
    }

    /** The process ids of the client and the services. */
    Map<String, Long> pids() {
        Map<String, Long> pids = new LinkedHashMap<>(Map.of("client", ProcessHandle.current().pid()));
        services.forEach((branch, service) -> pids.put(branch, service.process().pid()));
        return pids;
    }

    @Override
    public void close() {
        holdfast.close();
        services.values().forEach(ChildJvm::close);
    }
}

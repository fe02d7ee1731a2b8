package io.holdfast.examples.gateway;

import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.market.OrderRequest;
import io.holdfast.examples.tenant.Tenant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Processes each request once. A client that repeats it meanwhile waits for the same outcome; later the coordinator knows the outcome.
 * Nothing here blocks: workers do the slow parts, and refusing a request costs only a lookup. Thread-safe.
 */
public final class OrderIntake {
    /** Limit for requests that wait for the order of an earlier attempt: each uses memory while the coordinator is down. */
    static final int MOST_WAITING = 500;
    /** Limit for simultaneous queries to the coordinator: after a failure thousands of clients ask, and orders have priority. */
    static final int MOST_ASKING = 20;
    private static final Logger LOG = LoggerFactory.getLogger("mall.gateway");
    private static final String GID_PREFIX = "mall-";

    private interface Work {
        Outcome run() throws InterruptedException;
    }

    private final Placement placement;
    private final PlantedBug plant;
    private final Executor workers;
    private final Map<String, CompletableFuture<Outcome>> underWay = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> arrivals = new ConcurrentHashMap<>();
    private final ConcurrencyLimit limit = new ConcurrencyLimit();
    private final Semaphore waiting = new Semaphore(MOST_WAITING);
    private final Semaphore questions = new Semaphore(MOST_ASKING);

    /** @param workers run tasks that may block */
    OrderIntake(Placement placement, PlantedBug plant, Executor workers) {
        this.placement = placement;
        this.plant = plant;
        this.workers = workers;
    }

    /** The gid for a request: the same for every mode, so that one request cannot become two orders. */
    public static String gidOf(String requestId) {
        String tenant = Tenant.of(requestId).prefix();
        return tenant + GID_PREFIX + requestId.substring(tenant.length());
    }

    /** Places an order; empty if there is no limit, and then nothing was done. */
    Optional<CompletableFuture<Outcome>> place(OrderRequest request) {
        if (plant == PlantedBug.GATEWAY_PLACES_TWICE) {
            int arrival = arrivals.computeIfAbsent(request.requestId(), id -> new AtomicInteger()).incrementAndGet();
            CompletableFuture<Outcome> outcome = new CompletableFuture<>();
            String gid = gidOf(request.requestId()) + (arrival == 1 ? "" : "." + arrival);
            workers.execute(() -> outcome.complete(outcomeOf(() -> placement.place(request, gid))));
            return Optional.of(outcome);
        }
        CompletableFuture<Outcome> earlier = underWay.get(request.requestId());
        if (earlier != null) {
            return Optional.of(outcomeOfEarlier(earlier));
        }
        // A request that could only wait is refused at once.
        if (!limit.tryEnter()) {
            return Optional.empty();
        }
        CompletableFuture<Outcome> mine = new CompletableFuture<>();
        earlier = underWay.putIfAbsent(request.requestId(), mine);
        if (earlier != null) {
            limit.leaveUnused();
            return Optional.of(outcomeOfEarlier(earlier));
        }
        long enteredAtNanos = System.nanoTime();
        workers.execute(() -> {
            Outcome outcome = outcomeOf(() -> placement.place(request, gidOf(request.requestId())));
            underWay.remove(request.requestId());
            limit.leave(System.nanoTime() - enteredAtNanos);
            LOG.info("correlationId={} {} order: {} {}", gidOf(request.requestId()), request.mode(), outcome.status(),
                    outcome.reason());
            mine.complete(outcome);
        });
        return Optional.of(mine);
    }

    /** The present limit of simultaneous orders. */
    int concurrencyLimit() {
        return limit.size();
    }

    private CompletableFuture<Outcome> outcomeOfEarlier(CompletableFuture<Outcome> earlier) {
        if (!waiting.tryAcquire()) {
            return CompletableFuture.completedFuture(Outcome.unknown("under_way"));
        }
        return earlier.whenComplete((_, _) -> waiting.release());
    }

    /** The outcome of a request; empty if neither the coordinator nor this gateway knows it. */
    CompletableFuture<Optional<Outcome>> lookUp(String requestId) {
        if (underWay.containsKey(requestId)) {
            return CompletableFuture.completedFuture(Optional.of(Outcome.unknown("under_way")));
        }
        if (!questions.tryAcquire()) {
            return CompletableFuture.completedFuture(Optional.of(Outcome.unknown("overloaded")));
        }
        CompletableFuture<Optional<Outcome>> found = new CompletableFuture<>();
        workers.execute(() -> {
            try {
                found.complete(placement.ask(requestId, gidOf(requestId)));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                found.complete(Optional.of(Outcome.unknown("draining")));
            } catch (RuntimeException e) {
                found.completeExceptionally(e);
            } finally {
                questions.release();
            }
        });
        return found;
    }

    /** Converts every failure to an outcome, so that waiting clients get an answer and the place becomes free. */
    private static Outcome outcomeOf(Work work) {
        try {
            return work.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Outcome.unknown("draining");
        } catch (RuntimeException e) {
            LOG.error("an order failed in the gateway", e);
            return Outcome.unknown("gateway_failed");
        }
    }
}

package io.holdfast.discovery;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the instances of the services in use, so that only the first call to a service waits for the registry. Each service is polled on a
 * virtual thread, which works alike for every registry and also detects outages. Thread-safe.
 */
final class InstanceCache implements AutoCloseable {

    /** Limits the load that made-up service names put on the registry. */
    static final int MAX_SERVICES = 1_024;

    private static final Logger LOG = LoggerFactory.getLogger(InstanceCache.class);
    /** A service without instances is no longer polled when it has not been called for this long. */
    private static final Duration UNUSED = Duration.ofMinutes(1);

    private final Registry registry;
    private final Duration interval;
    private final Duration recovery;
    private final Map<ServiceName, Poller> pollers = new ConcurrentHashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** @param recovery how long after an outage an empty result is ignored, because the instances may have yet to register again */
    InstanceCache(Registry registry, Duration interval, Duration recovery) {
        this.registry = registry;
        this.interval = interval;
        this.recovery = recovery;
    }

    /** Fails with an {@link IOException} if the registry is unavailable and no instance is known. */
    CompletableFuture<List<ServiceEndpoint>> instances(ServiceName service) {
        Poller poller = pollers.get(service);
        if (poller == null) {
            poller = add(service);
        }
        poller.usedNanos = System.nanoTime();
        return poller.latest.copy();
    }

    private synchronized Poller add(ServiceName service) {
        Poller poller = pollers.get(service);
        if (poller == null) {
            if (pollers.size() >= MAX_SERVICES) {
                pollers.values().stream()
                        .min(Comparator.comparing(Poller::hasInstances).thenComparingLong(one -> one.usedNanos))
                        .ifPresent(evicted -> pollers.remove(evicted.service));
            }
            poller = new Poller(service);
            pollers.put(service, poller);
            Thread.ofVirtual().name("discovery-" + service.name()).start(poller::run);
        }
        return poller;
    }

    @Override
    public void close() {
        closed.countDown();
    }

    private final class Poller {

        private final ServiceName service;
        private volatile CompletableFuture<List<ServiceEndpoint>> latest = new CompletableFuture<>();
        private volatile List<ServiceEndpoint> known = List.of();
        private volatile long usedNanos = System.nanoTime();
        private long recoveredNanos = System.nanoTime();
        private boolean failing;

        Poller(ServiceName service) {
            this.service = service;
        }

        boolean hasInstances() {
            return !known.isEmpty();
        }

        void run() {
            try {
                do {
                    poll();
                } while (!closed.await(interval.toMillis(), TimeUnit.MILLISECONDS) && equals(pollers.get(service))
                        && (hasInstances() || System.nanoTime() - usedNanos < UNUSED.toNanos()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                pollers.remove(service, this);
            }
        }

        private void poll() {
            try {
                found(registry.instances(service));
            } catch (IOException | RuntimeException e) {
                failed(e);
            }
        }

        private void found(List<ServiceEndpoint> instances) {
            if (failing) {
                LOG.atInfo().addKeyValue("service", service.name()).log("the service registry is available again");
            }
            failing = false;
            if (!instances.isEmpty() || System.nanoTime() - recoveredNanos >= 0) {
                known = instances;
            }
            if (!latest.complete(known)) {
                latest = CompletableFuture.completedFuture(known);
            }
        }

        private void failed(Exception failure) {
            if (!failing && closed.getCount() > 0) {
                LOG.atWarn().addKeyValue("service", service.name()).addKeyValue("instances", known.size())
                        .addKeyValue("why", failure.getMessage())
                        .log("cannot query the service registry: keeping the last known instances");
            }
            failing = true;
            recoveredNanos = System.nanoTime() + recovery.toNanos();
            if (!hasInstances() && !latest.completeExceptionally(failure)) {
                latest = CompletableFuture.failedFuture(failure);
            }
        }
    }
}

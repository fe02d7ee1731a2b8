package io.holdfast.migration.web;

import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Stops a server without failing a request. Armeria's graceful shutdown accepts connections until its end, so under constant load it would
 * cut off the last requests. Thread-safe.
 */
final class Drain {

    /** A connection that sends nothing for this long is idle, and can be closed. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long POLL_MILLIS = 20;

    private final Set<Channel> listeners = ConcurrentHashMap.newKeySet();
    private final AtomicInteger inProgress = new AtomicInteger();
    private volatile boolean isStarted;

    void accepted(Channel connection) {
        listeners.add(connection.parent());
    }

    void received(ServiceRequestContext context) {
        inProgress.incrementAndGet();
        var unused = context.log().whenComplete().thenRun(inProgress::decrementAndGet);
    }

    /** While draining, adds {@code Connection: close} to an HTTP/1 response, or sends GOAWAY on HTTP/2. */
    void responding(ServiceRequestContext context) {
        if (isStarted) {
            var unused = context.initiateConnectionShutdown();
        }
    }

    void run(Server server, Duration timeout) throws InterruptedException {
        // The listener closes first, so that clients reconnect to another instance.
        for (Channel listener : listeners) {
            var unused = listener.close().await();
        }
        isStarted = true;
        long began = System.nanoTime();
        long elapsed;
        do {
            Thread.sleep(POLL_MILLIS);
            elapsed = System.nanoTime() - began;
        } while (elapsed < timeout.toNanos()
                && (inProgress.get() > 0 || (server.numConnections() > 0 && elapsed < IDLE_NANOS)));
    }
}

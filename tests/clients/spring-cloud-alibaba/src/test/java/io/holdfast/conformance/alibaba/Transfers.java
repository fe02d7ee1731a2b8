package io.holdfast.conformance.alibaba;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Concurrent callers that send transfers until they are closed. They share the accounts, and thus row locks. */
final class Transfers implements AutoCloseable {

    private static final int CALLERS = 4;
    private static final int REJECT_EVERY = 7;
    /** After a failure, so that a service that is still starting gets the processor. */
    private static final Duration BACKOFF = Duration.ofMillis(200);

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicLong ids = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<Thread> callers;
    private volatile boolean closed;

    Transfers(int port) {
        callers = Stream.generate(() -> Thread.ofPlatform().daemon().start(() -> send(port))).limit(CALLERS).toList();
    }

    static boolean isRejected(long id) {
        return id % REJECT_EVERY == 0;
    }

    Set<Long> acknowledged() {
        return acknowledged;
    }

    private void send(int port) {
        try {
            while (!closed) {
                long id = ids.incrementAndGet();
                if (succeeds(port, id)) {
                    acknowledged.add(id);
                } else {
                    Thread.sleep(BACKOFF);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean succeeds(int port, long id) throws InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + port + "/transfer?id=" + id + "&account="
                + id % BankDatabase.ACCOUNTS + "&amount=" + (1 + id % 97) + "&reject=" + isRejected(id));
        try {
            return http.send(HttpRequest.newBuilder(uri).timeout(Duration.ofMinutes(3))
                    .POST(HttpRequest.BodyPublishers.noBody()).build(), HttpResponse.BodyHandlers.discarding())
                    .statusCode() == 200;
        } catch (IOException e) {
            return false;
        }
    }

    /** Waits for the transfers in progress. */
    @Override
    public void close() {
        closed = true;
        try {
            for (Thread caller : callers) {
                caller.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        http.close();
    }
}

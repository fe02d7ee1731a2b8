package io.holdfast.admission.address;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Resolves names on its own threads, because this blocks, for half a minute if a name server is silent. Simultaneous requests for a name
 * share one look-up. So a silent name server blocks one thread for each of its names, and delays no other name. Thread-safe.
 */
final class NameLookups implements AutoCloseable {

    /** Names whose name servers may be silent at the same time. */
    private static final int MAX_THREADS = 256;

    private final NameResolver resolver;
    private final ConcurrentHashMap<String, CompletableFuture<List<InetAddress>>> underWay = new ConcurrentHashMap<>();
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(0, MAX_THREADS, 30, TimeUnit.SECONDS,
            new SynchronousQueue<>(), Thread.ofPlatform().name("name-resolver-", 0).daemon()::unstarted);

    NameLookups(NameResolver resolver) {
        this.resolver = resolver;
    }

    /** @return completes with at least one address, or exceptionally with {@link UnknownHostException} */
    CompletableFuture<List<InetAddress>> addresses(String host) {
        CompletableFuture<List<InetAddress>> mine = new CompletableFuture<>();
        CompletableFuture<List<InetAddress>> earlier = underWay.putIfAbsent(host, mine);
        if (earlier != null) {
            return earlier;
        }
        try {
            threads.execute(() -> lookUp(host, mine));
        } catch (RejectedExecutionException e) {
            underWay.remove(host, mine);
            mine.completeExceptionally(new UnknownHostException(host + ": " + MAX_THREADS
                    + " other DNS lookups are still pending; the name server appears to be unresponsive"));
        }
        return mine;
    }

    private void lookUp(String host, CompletableFuture<List<InetAddress>> result) {
        try {
            List<InetAddress> addresses = resolver.resolve(host);
            // Removed before it completes, so that an answer is never older than its request.
            underWay.remove(host, result);
            result.complete(addresses);
        } catch (UnknownHostException | RuntimeException e) {
            underWay.remove(host, result);
            result.completeExceptionally(e);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}

package io.holdfast.delivery.worker;

import io.holdfast.engine.Participants;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls for coordinators. It keeps one stream to each configured node. It has no state: if it is lost, the coordinator gives its
 * calls to another worker. Thread-safe.
 */
public final class Worker implements AutoCloseable {

    private static final long POLL_MILLIS = 100;

    private final List<NodeLink> links;

    /**
     * @param name         for people
     * @param nodes        the URLs of the nodes
     * @param token        supplies the token for each new connection; null for none
     * @param trust        the authorities to trust for their certificates; null for Java's defaults
     * @param slots        simultaneous calls for each node; only one of them leads
     * @param participants makes the calls; closed by the caller
     */
    public Worker(String name, List<URI> nodes, Supplier<@Nullable String> token, @Nullable X509TrustManager trust,
            int slots,
            Participants participants) {
        ServedGroup served = new ServedGroup();
        links = nodes.stream().map(node -> new NodeLink(name, node, token, trust, slots, participants, served))
                .toList();
    }

    /** Connects, and reconnects whenever a connection is lost. */
    public void start() {
        links.forEach(NodeLink::start);
    }

    /** The number of nodes with an open stream. */
    public int connectedNodes() {
        return (int) links.stream().filter(NodeLink::isConnected).count();
    }

    /**
     * Accepts no more calls and waits for those in progress until they time out. Blocks.
     *
     * @param graceMillis the additional time for reporting the results
     * @return how many calls did not finish in time
     */
    public int drain(long graceMillis) throws InterruptedException {
        CompletableFuture<Void> done = CompletableFuture
                .allOf(links.stream().map(NodeLink::drain).toArray(CompletableFuture[]::new));
        try {
            do {
                done.copy().completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS).get();
            } while (links.stream().anyMatch(NodeLink::isBusy));
            done.get(graceMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return links.stream().mapToInt(NodeLink::underWay).sum();
        } catch (ExecutionException e) {
            throw new IllegalStateException("this future never fails", e);
        }
        return 0;
    }

    @Override
    public void close() {
        links.forEach(NodeLink::close);
    }
}

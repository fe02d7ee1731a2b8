package io.holdfast.examples.rest;

import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The nodes of a coordinator, any of which can be asked. Requests go to the same node until it fails. Thread-safe. */
public final class CoordinatorNodes {
    private final List<URI> nodes;
    private final Credentials credentials;
    private final AtomicInteger asked = new AtomicInteger();

    public CoordinatorNodes(List<URI> nodes, Credentials credentials) {
        this.credentials = credentials;
        this.nodes = nodes.stream().map(node -> node.resolve("/")).toList();
    }

    public Credentials credentials() {
        return credentials;
    }

    /** The node for the next request. */
    public URI current() {
        return nodes.get(Math.floorMod(asked.get(), nodes.size()));
    }

    /** The node has not answered, or cannot serve requests now. Moves on to the next one, unless another caller has already done so. */
    public void failed(URI node) {
        int number = asked.get();
        if (nodes.get(Math.floorMod(number, nodes.size())).equals(node)) {
            asked.compareAndSet(number, number + 1);
        }
    }
}

package io.holdfast.seata;

import io.holdfast.seata.session.BranchCall;
import io.holdfast.seata.session.Connections;
import io.holdfast.seata.session.Delivery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Finds the node whose connection receives a phase 2 call. Thread-safe. */
final class CallRouter {

    private record Step(String node, BranchCall.Audience audience) {}

    private final Cluster cluster;
    private final Connections connections;

    CallRouter(Cluster cluster, Connections connections) {
        this.cluster = cluster;
        this.connections = connections;
    }

    /** Widens the audience of the call until a node has a receiver. It never fails. */
    CompletableFuture<Delivery> deliver(BranchCall call) {
        List<String> nodes = new ArrayList<>(cluster.others());
        nodes.add(cluster.self());
        Collections.shuffle(nodes);
        List<Step> steps = new ArrayList<>();
        // Retries start there too, because an action can keep the state of its Try in memory.
        if (nodes.contains(call.origin().node())) {
            steps.add(new Step(call.origin().node(), BranchCall.Audience.ORIGIN));
        }
        for (BranchCall.Audience audience : EnumSet.range(BranchCall.Audience.HOST, call.audience())) {
            nodes.forEach(node -> steps.add(new Step(node, audience)));
        }
        return deliver(call, steps.iterator());
    }

    private CompletableFuture<Delivery> deliver(BranchCall call, Iterator<Step> steps) {
        Step step = steps.next();
        return at(step.node(), call.to(step.audience()))
                .thenCompose(delivery -> delivery.end() == Delivery.End.NO_RECEIVER && steps.hasNext()
                        ? deliver(call, steps)
                        : CompletableFuture.completedFuture(delivery));
    }

    private CompletableFuture<Delivery> at(String node, BranchCall call) {
        if (node.equals(cluster.self())) {
            return connections.deliver(call);
        }
        return cluster.send(node, Cluster.Relay.CALL, call.encode()).thenApply(Delivery::decode)
                .exceptionally(failure -> Delivery.without(failure.getCause() instanceof Cluster.NotSentException
                        ? Delivery.End.NO_RECEIVER
                        : Delivery.End.CONNECTION_LOST));
    }
}

package io.holdfast.client.internal.remote;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.client.internal.link.NodeStatus;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Asks nodes whether they take requests: by a Try without a transaction, which a node refuses as malformed if it knows this request. */
final class NodeProbe {

    /** The first answer includes the start of gRPC, which takes a second on a busy machine. */
    private static final long ANSWER_LIMIT_MILLIS = 3_000;
    /** A node that is busy can be reached. */
    private static final Set<Status.Code> TAKING = Set.of(Status.Code.OK, Status.Code.INVALID_ARGUMENT,
            Status.Code.RESOURCE_EXHAUSTED);

    private NodeProbe() {
    }

    /** Asks all nodes at once. Returns after three seconds at the latest. */
    static List<NodeStatus> ask(List<Node> nodes, Predicate<Node> hasStream) {
        List<Future<TryReply>> answers = new ArrayList<>();
        for (Node node : nodes) {
            answers.add(CoordinatorGrpc.newFutureStub(node.channel())
                    .withDeadlineAfter(ANSWER_LIMIT_MILLIS, TimeUnit.MILLISECONDS)
                    .try_(TryRequest.getDefaultInstance()));
        }
        List<NodeStatus> found = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            Node node = nodes.get(i);
            Status answer = answer(answers.get(i));
            boolean takesRequests = TAKING.contains(answer.getCode());
            found.add(new NodeStatus(node.toString(), takesRequests, answer.getCode() == Status.Code.UNIMPLEMENTED,
                    hasStream.test(node), takesRequests ? "" : problem(answer)));
        }
        return found;
    }

    private static Status answer(Future<TryReply> reply) {
        try {
            reply.get();
            return Status.OK;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Status.CANCELLED.withDescription("interrupted while waiting for the node");
        } catch (ExecutionException e) {
            return e.getCause() instanceof StatusRuntimeException refusal
                    ? refusal.getStatus()
                    : Status.fromThrowable(e);
        }
    }

    private static String problem(Status answer) {
        return switch (answer.getCode()) {
            case UNAUTHENTICATED -> "authentication failed: set holdfast.token to a valid token";
            case UNIMPLEMENTED -> "the node runs a version that is too old for this client";
            case DEADLINE_EXCEEDED -> "no response within " + ANSWER_LIMIT_MILLIS + " ms";
            default -> RemoteLink.reason(answer.asRuntimeException());
        };
    }
}

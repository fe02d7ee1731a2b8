package io.holdfast.seata.session;

import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.Frame;
import io.holdfast.seata.codec.Message;
import io.holdfast.seata.codec.Messages;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The phase 2 calls of this node that await their responses, which can arrive on any connection. Thread-safe. */
public final class PendingCalls {

    private record Key(String xid, long branchId, boolean isCommit) {}

    private record Pending(Connection receiver, int frameId, boolean isToOrigin,
            CompletableFuture<Delivery> end) {}

    private final Map<Key, Pending> pending = new ConcurrentHashMap<>();
    private final AtomicInteger frameIds = new AtomicInteger();

    CompletableFuture<Delivery> send(Connection receiver, BranchCall call, boolean isToOrigin) {
        byte[] body = Messages.branchCall(call.isCommit(), call.xid(), call.branchId(), call.type(),
                receiver.fullResourceId(call.resourceId()), call.data());
        Key key = new Key(call.xid(), call.branchId(), call.isCommit());
        Pending sent = new Pending(receiver, nextFrameId(), isToOrigin, new CompletableFuture<>());
        // The call of an earlier leader ends by its timeout.
        pending.put(key, sent);
        Timeouts.unlessDone(sent.end(), call.timeoutMillis(),
                () -> sent.end().complete(Delivery.without(Delivery.End.TIMEOUT)));
        var unused = sent.end().thenRun(() -> pending.remove(key, sent));
        receiver.write(new Frame(Frame.Kind.REQUEST, sent.frameId(), body));
        if (!receiver.isOpen()) {
            sent.end().complete(Delivery.without(Delivery.End.CONNECTION_LOST));
        }
        return sent.end();
    }

    /** Negative, because the Go client forgets its own request when it responds to a call with the same id. */
    private int nextFrameId() {
        return frameIds.incrementAndGet() | Integer.MIN_VALUE;
    }

    /**
     * Returns whether a call of this node has awaited the response.
     *
     * @param sender null if it has arrived at another node
     */
    public boolean complete(Message.BranchResponse response, @Nullable Connection sender) {
        Pending call = pending.get(new Key(response.xid(), response.branchId(), response.isCommit()));
        return call != null && call.end().complete(new Delivery(Delivery.End.RESPONSE, response.status(),
                call.isToOrigin() && call.receiver().equals(sender), call.receiver().client().version(),
                response.error()));
    }

    /** The client has responded with a header alone. */
    void failed(Connection receiver, int frameId) {
        for (Pending call : pending.values()) {
            if (call.receiver().equals(receiver) && call.frameId() == frameId) {
                call.end()
                        .complete(new Delivery(Delivery.End.RESPONSE, BranchStatus.UNKNOWN, false,
                                receiver.client().version(),
                                "the client threw an exception: see its log"));
            }
        }
    }

    void closed(Connection receiver) {
        for (Pending call : pending.values()) {
            if (call.receiver().equals(receiver)) {
                call.end().complete(Delivery.without(Delivery.End.CONNECTION_LOST));
            }
        }
    }
}

package io.holdfast.raft;

import io.holdfast.engine.group.Envelope;
import io.holdfast.engine.group.GroupId;
import java.net.SocketAddress;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Refuses messages of other groups and messages for other nodes. Ratis itself would count the vote of any node that
 * answers.
 */
final class OwnGroupOnly implements ServerInterceptor {

    private final String self;
    private final Supplier<GroupId> own;
    private final Consumer<String> refused;

    /**
     * @param self    id of this node
     * @param own     its group
     * @param refused receives the reason, for each message
     */
    OwnGroupOnly(String self, Supplier<GroupId> own, Consumer<String> refused) {
        this.self = self;
        this.own = own;
        this.refused = refused;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        SocketAddress from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean isClosed;

            @Override
            public void onMessage(Q message) {
                if (isClosed) {
                    return;
                }
                RaftRpcRequestProto request = GroupField.request(message);
                String why = request == null ? null : reason(request);
                if (why == null) {
                    super.onMessage(message);
                    return;
                }
                isClosed = true;
                refused.accept("rejected a message from " + from + ": " + why);
                call.close(Status.FAILED_PRECONDITION.withDescription(why), new Metadata());
                // Ends the processing of earlier messages; no more will follow.
                super.onCancel();
            }

            @Override
            public void onHalfClose() {
                if (!isClosed) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onCancel() {
                if (!isClosed) {
                    super.onCancel();
                }
            }

            @Override
            public void onComplete() {
                if (!isClosed) {
                    super.onComplete();
                }
            }
        };
    }

    /** Why this node refuses a message; null if it accepts it. */
    @Nullable
    String reason(RaftRpcRequestProto request) {
        return new Envelope(request.getRequestorId().toStringUtf8(), sendersGroup(request),
                request.getReplyId().toStringUtf8()).refusal(self, own.get());
    }

    private static @Nullable GroupId sendersGroup(RaftRpcRequestProto request) {
        GroupId ratis = GroupField.group(request.getRaftGroupId().getId().asReadOnlyByteBuffer());
        return ratis.sharesRaftId() ? GroupField.read(request) : ratis;
    }
}

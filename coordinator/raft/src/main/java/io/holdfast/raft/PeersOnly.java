package io.holdfast.raft;

import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Refuses all calls that are not for peers. Ratis would accept entries from any client on the same port, and commands
 * to change or remove the group.
 */
final class PeersOnly implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        String service = call.getMethodDescriptor().getServiceName();
        if (RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(service)) {
            return next.startCall(call, headers);
        }
        call.close(
                Status.PERMISSION_DENIED
                        .withDescription(service + " is not available on this port, which only serves Raft peers"),
                new Metadata());
        return new ServerCall.Listener<>() {
        };
    }
}

package io.holdfast.raft;

import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Lets a follower whose log begins after a snapshot request the entries after it. Ratis requests the entry that the
 * leader has tried, which is before the snapshot; a leader that remembers that this node once had it would try the same
 * one for ever (ADR 0011, finding 16). Everything in a snapshot is committed, so nothing before it can be missing.
 */
final class NextAfterSnapshot implements ServerInterceptor {

    private final LongSupplier snapshotIndex;

    /** @param snapshotIndex the last entry of the group that the store contains */
    NextAfterSnapshot(LongSupplier snapshotIndex) {
        this.snapshotIndex = snapshotIndex;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        return next.startCall(new SimpleForwardingServerCall<Q, A>(call) {
            @Override
            @SuppressWarnings("unchecked") // the same type as before
            public void sendMessage(A message) {
                super.sendMessage(
                        message instanceof AppendEntriesReplyProto reply ? (A) behindSnapshot(reply) : message);
            }
        }, headers);
    }

    private AppendEntriesReplyProto behindSnapshot(AppendEntriesReplyProto reply) {
        long afterSnapshot = snapshotIndex.getAsLong() + 1;
        return reply.getResult() == AppendResult.INCONSISTENCY && reply.getNextIndex() < afterSnapshot
                ? reply.toBuilder().setNextIndex(afterSnapshot).build()
                : reply;
    }
}

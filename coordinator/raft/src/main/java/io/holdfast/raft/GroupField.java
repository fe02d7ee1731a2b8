package io.holdfast.raft;

import io.holdfast.engine.group.GroupId;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;

/**
 * The id of a group in messages between peers. It is needed where Ratis uses one id for many groups. Ratis does not
 * know this field and ignores it. Groups with an id of their own in Ratis do without it.
 */
final class GroupField {

    /** Far above the numbers of Ratis. Messages between versions must not change. */
    private static final int NUMBER = 7_301;
    private static final int BYTES = 2 * Long.BYTES;

    private GroupField() {
    }

    /** The request with the group of its sender. */
    static RaftRpcRequestProto add(RaftRpcRequestProto request, GroupId group) {
        if (!group.sharesRaftId()) {
            return request;
        }
        return request.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(NUMBER, UnknownFieldSet.Field.newBuilder().addLengthDelimited(bytes(group)).build())
                        .build())
                .build();
    }

    static ByteString bytes(GroupId group) {
        return ByteString.copyFrom(ByteBuffer.allocate(BYTES).putLong(group.value().getMostSignificantBits())
                .putLong(group.value().getLeastSignificantBits()).flip());
    }

    /** @throws IllegalArgumentException if these are not the bytes of a group */
    static GroupId group(ByteBuffer from) {
        if (from.remaining() != BYTES) {
            throw new IllegalArgumentException("invalid cluster ID length: " + from.remaining() + " bytes");
        }
        return new GroupId(new UUID(from.getLong(), from.getLong()));
    }

    /** The group that the sender names; null if its version names none. */
    static @Nullable GroupId read(RaftRpcRequestProto request) {
        UnknownFieldSet.Field field = request.getUnknownFields().getField(NUMBER);
        return field.getLengthDelimitedList().isEmpty()
                ? null
                : group(field.getLengthDelimitedList().getLast().asReadOnlyByteBuffer());
    }

    /** The common first part of messages between peers; null for other messages. */
    static @Nullable RaftRpcRequestProto request(Object message) {
        return switch (message) {
            case AppendEntriesRequestProto append -> append.getServerRequest();
            case RequestVoteRequestProto vote -> vote.getServerRequest();
            case InstallSnapshotRequestProto snapshot -> snapshot.getServerRequest();
            case StartLeaderElectionRequestProto election -> election.getServerRequest();
            case ReadIndexRequestProto read -> read.getServerRequest();
            default -> null;
        };
    }
}

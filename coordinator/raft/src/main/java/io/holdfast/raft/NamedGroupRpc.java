package io.holdfast.raft;

import io.holdfast.engine.group.GroupId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.function.Supplier;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;

/** The calls of Ratis to its peers. Messages about elections also name the group of this node ({@link GroupField}). */
final class NamedGroupRpc implements GrpcServices {

    private final GrpcServices rpc;
    private final Supplier<GroupId> group;

    NamedGroupRpc(GrpcServices rpc, Supplier<GroupId> group) {
        this.rpc = rpc;
        this.group = group;
    }

    GrpcServicesImpl ratis() {
        return (GrpcServicesImpl) rpc;
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return rpc.requestVote(request.toBuilder()
                .setServerRequest(GroupField.add(request.getServerRequest(), group.get())).build());
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return rpc.startLeaderElection(request.toBuilder()
                .setServerRequest(GroupField.add(request.getServerRequest(), group.get())).build());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return rpc.appendEntries(request);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return rpc.installSnapshot(request);
    }

    /** Holdfast confirms reads itself, so Ratis never uses this. */
    @Override
    public RaftServerAsynchronousProtocol async() {
        return rpc.async();
    }

    @Override
    public void start() throws IOException {
        rpc.start();
    }

    @Override
    public void close() throws IOException {
        rpc.close();
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return rpc.getInetSocketAddress();
    }

    @Override
    public InetSocketAddress getClientServerAddress() {
        return rpc.getClientServerAddress();
    }

    @Override
    public InetSocketAddress getAdminServerAddress() {
        return rpc.getAdminServerAddress();
    }

    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
        rpc.handleException(peer, failure, reconnect);
    }

    @Override
    public void notifyNotLeader(RaftGroupId id) {
        rpc.notifyNotLeader(id);
    }

    @Override
    public RpcType getRpcType() {
        return rpc.getRpcType();
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        rpc.addRaftPeers(peers);
    }
}

package io.holdfast.raft;

import io.holdfast.engine.group.GroupId;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The gRPC transport of Ratis with three additions: {@link ReadConfirmations} receives the answers of a leader's peers,
 * each message names its group, and a peer that has lost entries receives them again. Public because Ratis creates it
 * by its name.
 */
public final class ObservedGrpc implements RpcType {

    private static final String WATCHER = "holdfast.raft.watcher";

    /** Connects this node's part of the group with the messages between peers. */
    interface Watcher {

        /** The group of this node. */
        GroupId group();

        /** Ratis uses this appender for a peer from now on. */
        void appender(LogAppender appender);

        /** A peer has answered. */
        void reply(LogAppender appender, AppendEntriesReplyProto reply);

        /** A peer lacks entries that it had acknowledged to this leader, from the first to the last. */
        void forgotten(String peer, long first, long last);
    }

    /** Called by Ratis. */
    public ObservedGrpc() {
    }

    static void setWatcher(Parameters parameters, Watcher watcher) {
        parameters.put(WATCHER, watcher, Watcher.class);
    }

    @Override
    public String name() {
        return ObservedGrpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters, parameters.getNonNull(WATCHER, Watcher.class));
    }

    private static final class Factory extends GrpcFactory {
        private final Watcher watcher;

        Factory(Parameters parameters, Watcher watcher) {
            super(parameters);
            this.watcher = watcher;
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            return new NamedGroupRpc(super.newRaftServerRpc(server), watcher::group);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            LogAppender appender = new Appender(server, new ObservedLeader(state, watcher), follower, watcher::group);
            watcher.appender(appender);
            return appender;
        }
    }

    private static final class Appender extends GrpcLogAppender {
        private final Supplier<GroupId> group;

        Appender(RaftServer.Division server, LeaderState state, FollowerInfo follower, Supplier<GroupId> group) {
            super(server, state, follower);
            this.group = group;
        }

        /** Ratis requires its own class here, even in its constructor. */
        @Override
        public GrpcServicesImpl getServerRpc() {
            return ((NamedGroupRpc) getServer().getRaftServer().getServerRpc()).ratis();
        }

        @Override
        public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex firstAvailable) {
            InstallSnapshotRequestProto request = super.newInstallSnapshotNotificationRequest(firstAvailable);
            return request.toBuilder().setServerRequest(GroupField.add(request.getServerRequest(), group.get()))
                    .build();
        }
    }

    /** Passes everything on to Ratis. */
    private record ObservedLeader(LeaderState leader, Watcher watcher) implements LeaderState {

        @Override
        public void restart(LogAppender appender) {
            leader.restart(appender);
        }

        @Override
        public AppendEntriesRequestProto newAppendEntriesRequestProto(FollowerInfo follower,
                List<LogEntryProto> entries, TermIndex previous, long callId) {
            AppendEntriesRequestProto request = leader.newAppendEntriesRequestProto(follower, entries, previous,
                    callId);
            GroupId group = watcher.group();
            return group.sharesRaftId()
                    ? request.toBuilder().setServerRequest(GroupField.add(request.getServerRequest(), group)).build()
                    : request;
        }

        @Override
        public void checkHealth(FollowerInfo follower) {
            leader.checkHealth(follower);
        }

        @Override
        public boolean onFollowerTerm(FollowerInfo follower, long followerTerm) {
            return leader.onFollowerTerm(follower, followerTerm);
        }

        @Override
        public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
            leader.onFollowerCommitIndex(follower, commitIndex);
        }

        @Override
        public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
            leader.onFollowerSuccessAppendEntries(follower);
        }

        @Override
        public boolean isFollowerBootstrapping(FollowerInfo follower) {
            return leader.isFollowerBootstrapping(follower);
        }

        @Override
        public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
            leader.onAppendEntriesReply(appender, reply);
            if (reply.getResult() == AppendResult.INCONSISTENCY
                    && reply.getNextIndex() <= appender.getFollower().getMatchIndex()) {
                sendAgain(appender.getFollower(), reply.getNextIndex());
            }
            watcher.reply(appender, reply);
        }

        /**
         * The disk of the peer is an older copy. Ratis continues after the entries that the peer once had, and receives
         * the same answer for ever while there are no new entries (ADR 0011, finding 20).
         */
        private void sendAgain(FollowerInfo follower, long next) {
            long last = follower.getMatchIndex();
            // Only this makes Ratis forget what the peer had. Those entries must not count for a majority either.
            follower.setSnapshotIndex(RaftLog.INVALID_LOG_INDEX);
            follower.setNextIndex(next);
            watcher.forgotten(follower.getId().toString(), next, last);
        }
    }
}

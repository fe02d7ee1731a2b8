package io.holdfast.raft;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ServerTransportFilter;
import org.apache.ratis.util.NetUtils;
import org.jspecify.annotations.Nullable;

/**
 * Starts an election without waiting for the election timeout when the process of the leader has ended: its connection
 * is closed, and its port refuses a new one. A slow or unreachable leader does neither. Each follower compares its log
 * with those of the others, and only the one with the longest log stands, so that the votes are not split.
 * <p>
 * Raft is safe whenever an election starts. If this attempt fails, the election timeout applies. Thread-safe.
 */
final class EarlyElection extends ServerTransportFilter {

    /** The operating system may close the connections of a process before its port. */
    private static final List<Integer> PROBE_DELAYS_MILLIS = List.of(0, 50, 200);
    private static final int RESPONSE_MILLIS = 1_000;
    private static final Executor THREADS = task -> Thread.ofVirtual().name("raft-early-election").start(task);

    private final Supplier<RaftServer.Division> division;
    private final Consumer<String> warnings;
    private final AtomicBoolean isChecking = new AtomicBoolean();

    /** The end of a member's log. The id breaks ties. */
    private record LogEnd(TermIndex entry, RaftPeerId member) {

        boolean isAfter(LogEnd other) {
            int order = entry.compareTo(other.entry);
            return order > 0 || order == 0 && member.toString().compareTo(other.member.toString()) > 0;
        }
    }

    EarlyElection(Supplier<RaftServer.Division> division, Consumer<String> warnings) {
        this.division = division;
        this.warnings = warnings;
    }

    @Override
    public void transportTerminated(@Nullable Attributes transport) {
        if (isChecking.compareAndSet(false, true)) {
            var unused = CompletableFuture.runAsync(this::check, THREADS)
                    .whenComplete((nothing, failure) -> isChecking.set(false));
        }
    }

    /** Opens the connections between followers, which otherwise have none until they are needed. */
    void prepare() {
        var unused = CompletableFuture.runAsync(() -> {
            RaftServer.Division self = division.get();
            RaftPeer leader = followed(self);
            if (leader != null) {
                var unusedLogs = logsOfOthers(self, leader);
            }
        }, THREADS);
    }

    private void check() {
        RaftServer.Division self = division.get();
        long term = self.getInfo().getCurrentTerm();
        RaftPeer leader = followed(self);
        try {
            if (leader != null && hasEnded(leader)) {
                warnings.accept("the leader, node " + leader.getId() + ", refuses connections: electing another one");
                standIfFirst(self, leader, term);
            }
        } catch (IOException e) {
            // Ratis is stopping.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The leader, if this node is a voting member that follows one. */
    private static @Nullable RaftPeer followed(RaftServer.Division self) {
        RaftPeerId leader = self.getInfo().getLeaderId();
        return leader != null && self.getInfo().isFollower() && self.getRaftConf().getPeer(self.getId()) != null
                ? self.getRaftConf().getPeer(leader)
                : null;
    }

    private static boolean hasEnded(RaftPeer leader) throws InterruptedException {
        InetSocketAddress address = NetUtils.createSocketAddr(leader.getAddress());
        for (int delay : PROBE_DELAYS_MILLIS) {
            Thread.sleep(delay);
            try (Socket socket = new Socket()) {
                socket.connect(address, RESPONSE_MILLIS);
            } catch (ConnectException refused) {
                return true;
            } catch (IOException e) {
                // Says nothing about the process.
            }
        }
        return false;
    }

    private static void standIfFirst(RaftServer.Division self, RaftPeer leader, long term) throws IOException {
        List<LogEnd> others = logsOfOthers(self, leader);
        TermIndex last = self.getRaftLog().getLastEntryTermIndex();
        if (last == null || self.getInfo().getCurrentTerm() != term
                || 2 * (others.size() + 1) <= self.getRaftConf().getCurrentPeers().size()) {
            return;
        }
        if (others.stream().allMatch(new LogEnd(last, self.getId())::isAfter)) {
            // The message with which a leader names its successor, which skips the pre-vote. Ratis ignores it if it
            // has seen a later term or another leader.
            var unused = self.getRaftServer().startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(envelope(self, leader.getId(), self.getId()))
                    .setLeaderLastEntry(last.toProto()).build());
        }
    }

    /** The logs of the other followers that respond in time. */
    private static List<LogEnd> logsOfOthers(RaftServer.Division self, RaftPeer leader) {
        Collection<RaftPeer> members = self.getRaftConf().getCurrentPeers();
        List<CompletableFuture<@Nullable LogEnd>> asked = members.stream().map(RaftPeer::getId)
                .filter(id -> !id.equals(self.getId()) && !id.equals(leader.getId()))
                .map(id -> CompletableFuture.<@Nullable LogEnd>supplyAsync(() -> logOf(self, id), THREADS)
                        .completeOnTimeout(null, RESPONSE_MILLIS, TimeUnit.MILLISECONDS))
                .toList();
        return asked.stream().map(CompletableFuture::join).filter(Objects::nonNull).toList();
    }

    /** A pre-vote for an empty log changes nothing, and its response names the last entry of the member. */
    private static @Nullable LogEnd logOf(RaftServer.Division self, RaftPeerId member) {
        RaftServerRpc rpc = self.getRaftServer().getServerRpc();
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(envelope(self, self.getId(), member)).setPreVote(true)
                .setCandidateTerm(self.getInfo().getCurrentTerm()).build();
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                return new LogEnd(TermIndex.valueOf(rpc.requestVote(request).getLastEntry()), member);
            } catch (IOException | RuntimeException e) {
                // A channel that has failed earlier delays its next connection attempt. A new one does not.
                rpc.handleException(member, e, true);
            }
        }
        return null;
    }

    private static RaftRpcRequestProto.Builder envelope(RaftServer.Division self, RaftPeerId from, RaftPeerId to) {
        return RaftRpcRequestProto.newBuilder().setRequestorId(from.toByteString()).setReplyId(to.toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(self.getMemberId().getGroupId().toByteString()));
    }
}

package io.holdfast.raft;

import io.holdfast.raft.MembersRefused.Reason;
import io.holdfast.raft.RaftSettings.Peer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.protocol.exceptions.SetConfigurationException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Adds or removes one member at a time: majorities of two memberships that differ by one node always overlap. The
 * return of a node without a log relies on this (ADR 0012). This class also checks what Ratis does not: Ratis would
 * silently ignore a known id with another address, and would remove the last majority. Thread-safe.
 */
final class Reconfiguration {

    static final int MAX_MEMBERS = 9;

    /**
     * A node that is far behind installs its leader's store meanwhile. The change continues even if no caller waits.
     */
    private static final int WAIT_SECONDS = 30;

    /** What this class needs to know of the group. */
    interface Leader {

        RaftServer.Division division();

        /** A request of this node to itself. */
        SetConfigurationRequest request(SetConfigurationRequest.Arguments arguments);

        CompletableFuture<RaftClientReply> send(SetConfigurationRequest request) throws IOException;
    }

    private final Leader leader;
    private final Executor executor;
    private final String self;
    private final long heardMillis;

    /**
     * @param executor    may be blocked
     * @param heardMillis a member that was heard within this time is reachable
     */
    Reconfiguration(Leader leader, Executor executor, String self, long heardMillis) {
        this.leader = leader;
        this.executor = executor;
        this.self = self;
        this.heardMillis = heardMillis;
    }

    /**
     * Completes with the resulting members; fails with {@link MembersRefused}. Adding an existing member is no error.
     */
    CompletableFuture<List<Peer>> add(Peer added) {
        return change(now -> {
            for (Peer peer : now) {
                if (peer.equals(added)) {
                    return now;
                }
                if (peer.id().equals(added.id())) {
                    throw new MembersRefused(Reason.DUPLICATE, "member " + peer.id() + " already uses " + peer.address()
                            + " and " + peer.api() + ": to change its address, remove it and add it with a new ID");
                }
                if (peer.address().equals(added.address()) || peer.api().equals(added.api()) && !peer.api().isEmpty()) {
                    throw new MembersRefused(Reason.DUPLICATE,
                            "member " + peer.id() + " already uses " + peer.address() + " and " + peer.api());
                }
            }
            if (now.size() >= MAX_MEMBERS) {
                throw new MembersRefused(Reason.TOO_MANY,
                        "the cluster already has " + now.size() + " members; the maximum is " + MAX_MEMBERS);
            }
            List<Peer> next = new ArrayList<>(now);
            next.add(added);
            return next;
        });
    }

    /** As {@link #add}. */
    CompletableFuture<List<Peer>> remove(String id) {
        return change(now -> {
            List<Peer> next = now.stream().filter(peer -> !peer.id().equals(id)).toList();
            if (next.size() == now.size()) {
                throw new MembersRefused(Reason.UNKNOWN_MEMBER,
                        "unknown member " + id + "; the members are " + ids(now));
            }
            if (next.isEmpty()) {
                throw new MembersRefused(Reason.LAST_MEMBER, id + " is the only member");
            }
            if (id.equals(self)) {
                throw new MembersRefused(Reason.LEADS,
                        id + " is the leader: transfer leadership to another node first");
            }
            List<String> reachable = next.stream().map(Peer::id).filter(this::isReachable).toList();
            if (reachable.size() <= next.size() / 2) {
                throw new MembersRefused(Reason.NO_MAJORITY,
                        "removing " + id + " would lose the quorum: the remaining members are " + ids(next)
                                + "; reachable: " + reachable);
            }
            return next;
        });
    }

    static String ids(List<Peer> peers) {
        return String.join(", ", peers.stream().map(Peer::id).sorted().toList());
    }

    private interface Step {
        List<Peer> from(List<Peer> now) throws MembersRefused;
    }

    private CompletableFuture<List<Peer>> change(Step step) {
        CompletableFuture<List<Peer>> answer = new CompletableFuture<>();
        try {
            executor.execute(() -> begin(step, answer, false));
        } catch (RuntimeException e) {
            answer.completeExceptionally(new MembersRefused(Reason.NO_LEADER, "this node is shutting down"));
        }
        return answer.orTimeout(2 * WAIT_SECONDS, TimeUnit.SECONDS);
    }

    private void begin(Step step, CompletableFuture<List<Peer>> answer, boolean isSecond) {
        try {
            if (!leader.division().getInfo().isLeaderReady()) {
                throw new MembersRefused(Reason.NO_LEADER, "this node is not the leader");
            }
            RaftConfiguration current = leader.division().getRaftConf();
            if (!current.getPreviousPeers().isEmpty()) {
                throw new MembersRefused(Reason.UNDER_WAY, "another membership change is in progress");
            }
            List<Peer> now = peers(current.getCurrentPeers());
            List<Peer> next = step.from(now);
            if (next.equals(now)) {
                answer.complete(now);
                return;
            }
            if (next.size() < now.size() && !isSecond) {
                retryLater(step, answer);
                return;
            }
            SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                    .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                    .setServersInCurrentConf(List.copyOf(current.getCurrentPeers()))
                    .setListenersInCurrentConf(List.copyOf(current.getCurrentPeers(RaftPeerRole.LISTENER)))
                    .setServersInNewConf(next.stream().map(Members::ratis).toList()).build();
            var unused = leader.send(leader.request(arguments)).copy().orTimeout(WAIT_SECONDS, TimeUnit.SECONDS)
                    .whenComplete((reply, failure) -> end(next, reply, failure, answer));
        } catch (MembersRefused e) {
            if (e.reason() == Reason.NO_MAJORITY && !isSecond) {
                retryLater(step, answer);
            } else {
                answer.completeExceptionally(e);
            }
        } catch (IOException | RuntimeException e) {
            answer.completeExceptionally(refusal(e));
        }
    }

    /**
     * Tries again later: a member that has just died is then noticed, and a new leader has heard the members that are
     * alive.
     */
    private void retryLater(Step step, CompletableFuture<List<Peer>> answer) {
        CompletableFuture.delayedExecutor(heardMillis + heardMillis / 4, TimeUnit.MILLISECONDS, executor)
                .execute(() -> begin(step, answer, true));
    }

    private static List<Peer> peers(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> Peer.of(peer.getId().toString(), peer.getAddress(),
                Optional.ofNullable(peer.getClientAddress()).orElse(""))).toList();
    }

    private static void end(List<Peer> next, @Nullable RaftClientReply reply, @Nullable Throwable failure,
            CompletableFuture<List<Peer>> answer) {
        if (reply != null && reply.isSuccess()) {
            answer.complete(next);
        } else {
            answer.completeExceptionally(refusal(reply == null ? failure : reply.getException()));
        }
    }

    /** The leader may lose its leadership during the change. The next leader then completes the change, or drops it. */
    private static MembersRefused refusal(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException wrapped && wrapped.getCause() != null
                ? wrapped.getCause()
                : failure;
        return switch (cause) {
            case ReconfigurationInProgressException busy ->
                new MembersRefused(Reason.UNDER_WAY, "another membership change is in progress");
            case SetConfigurationException changed ->
                new MembersRefused(Reason.UNDER_WAY, "the membership was changed concurrently");
            case ReconfigurationTimeoutException late -> new MembersRefused(Reason.NOT_REACHED,
                    "cannot replicate the log to the new node: check that it is running and that the leader"
                            + " can reach its address");
            case null, default -> new MembersRefused(Reason.UNKNOWN_OUTCOME,
                    "the outcome of the membership change is unknown: " + cause);
        };
    }

    private boolean isReachable(String id) {
        if (id.equals(self)) {
            return true;
        }
        RoleInfoProto role = leader.division().getInfo().getRoleInfoProto();
        return role.getLeaderInfo().getFollowerInfoList().stream()
                .anyMatch(follower -> follower.getId().getId().toStringUtf8().equals(id)
                        && follower.getLastRpcElapsedTimeMs() <= heardMillis);
    }
}

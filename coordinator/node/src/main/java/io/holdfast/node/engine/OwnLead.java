package io.holdfast.node.engine;

import io.holdfast.node.cluster.CurrentMembers;
import io.holdfast.node.cluster.GroupView;
import io.holdfast.node.cluster.NodeReport;
import io.holdfast.node.cluster.RoomOfMajority;
import io.holdfast.node.cluster.UnfitLeader;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.raft.MemberProgress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leadership of this node, for {@link UnfitLeader} and {@link RoomOfMajority}. */
record OwnLead(Supplier<Life> life, CurrentMembers members,
        GroupView view) implements UnfitLeader.Lead, RoomOfMajority.Group {

    private static final Logger LOG = LoggerFactory.getLogger(OwnLead.class);
    private static final int HAND_OVER_MILLIS = 2_000;

    @Override
    public List<MemberProgress> progress() {
        return life.get().log().progress();
    }

    @Override
    public boolean isStalled() {
        return life.get().log().isStalled();
    }

    @Override
    public boolean hasRoom() {
        return life.get().engine().hasRoom();
    }

    @Override
    public boolean hasRoom(String member) throws InterruptedException {
        try {
            return askForRoom(member).get();
        } catch (ExecutionException e) {
            return false;
        }
    }

    @Override
    public CompletableFuture<Boolean> askForRoom(String member) {
        Optional<ClusterConfig.Member> found = members.find(member);
        return found.isEmpty()
                ? CompletableFuture.failedFuture(new IllegalArgumentException(member + " is not a member"))
                : view.ask(found.get().api()).thenApply(NodeReport::hasRoom);
    }

    @Override
    public void allowNew(boolean allowed) {
        life.get().engine().allowNew(allowed);
    }

    @Override
    public boolean handOver(String member) throws InterruptedException {
        return isDone(life.get().log().handOver(member, HAND_OVER_MILLIS));
    }

    @Override
    public void stepDown() throws InterruptedException {
        var unused = isDone(life.get().log().stepDown(HAND_OVER_MILLIS));
    }

    /** Waits with a time limit of its own, because a hanging disk may also delay Ratis. */
    private static boolean isDone(CompletableFuture<Void> order) throws InterruptedException {
        try {
            order.get(2 * HAND_OVER_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.atInfo().addKeyValue("cause", String.valueOf(e.getCause() == null ? e : e.getCause()))
                    .log("no other node has become the leader yet");
            return false;
        }
    }
}

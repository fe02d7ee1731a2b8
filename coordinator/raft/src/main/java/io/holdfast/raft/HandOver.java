package io.holdfast.raft;

import io.holdfast.raft.MembersRefused.Reason;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * Hands leadership over to another node. Ratis accepts no entries meanwhile, so a node that is far behind or
 * unreachable is refused. Thread-safe.
 */
final class HandOver {

    /** A node receives this many missing entries within a moment. */
    private static final int MOST_MISSING_ENTRIES = 32;

    /** What this class needs to know of the group. */
    interface Leader {

        /** Progress of all members; empty if this node does not lead. */
        List<MemberProgress> progress();

        /** Whether the members are being changed. Ratis refuses a transfer meanwhile. */
        boolean isChangingMembers();

        /** Asks Ratis for the transfer; null for any node that the others elect. */
        CompletableFuture<RaftClientReply> transfer(@Nullable RaftPeerId to, int withinMillis) throws IOException;
    }

    private final Leader leader;
    private final Executor executor;
    private final String self;

    /** @param executor may be blocked */
    HandOver(Leader leader, Executor executor, String self) {
        this.leader = leader;
        this.executor = executor;
        this.self = self;
    }

    /**
     * Chooses the member that has most of the log, and among equals the one that was heard last.
     *
     * @return completes with its id when it leads; empty if this node does not lead, or is the only member
     */
    CompletableFuture<Optional<String>> toAnybody(int withinMillis) {
        Optional<String> next = leader.progress().stream()
                .filter(member -> !member.id().equals(self))
                .min(Comparator.comparing((MemberProgress member) -> !member.isUp())
                        .thenComparing(member -> member.missingEntries() == MemberProgress.UNKNOWN)
                        .thenComparingLong(MemberProgress::missingEntries)
                        .thenComparingLong(MemberProgress::silentMillis))
                .map(MemberProgress::id);
        return next.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : transfer(RaftPeerId.valueOf(next.get()), withinMillis).thenApply(nothing -> next);
    }

    /** Hands over to the given node. Completes when it leads; fails with {@link MembersRefused}. */
    CompletableFuture<Void> to(String id, int withinMillis) {
        List<MemberProgress> members = leader.progress();
        if (members.isEmpty()) {
            return refused(Reason.NO_LEADER, "this node is not the leader");
        }
        Optional<MemberProgress> found = members.stream().filter(member -> member.id().equals(id)).findFirst();
        if (found.isEmpty()) {
            return refused(Reason.UNKNOWN_MEMBER, "unknown member " + id + "; the members are "
                    + String.join(", ", members.stream().map(MemberProgress::id).sorted().toList()));
        }
        if (id.equals(self)) {
            return CompletableFuture.completedFuture(null);
        }
        MemberProgress next = found.get();
        if (!next.isUp()) {
            return refused(Reason.NOT_REACHED, id + " last responded " + next.silentMillis() / 1_000 + " s ago");
        }
        if (next.missingEntries() > MOST_MISSING_ENTRIES || next.missingEntries() == MemberProgress.UNKNOWN) {
            return refused(Reason.NOT_REACHED,
                    id + " has not caught up: it is "
                            + (next.missingEntries() == MemberProgress.UNKNOWN ? "all" : next.missingEntries())
                            + " log entries behind");
        }
        if (leader.isChangingMembers()) {
            return refused(Reason.UNDER_WAY, "a membership change is in progress");
        }
        return transfer(RaftPeerId.valueOf(id), withinMillis).handle((nothing, failure) -> failure)
                .thenCompose(failure -> failure == null
                        ? CompletableFuture.<Void>completedFuture(null)
                        : refused(Reason.NOT_REACHED,
                                id + " did not become the leader within " + withinMillis + " ms"));
    }

    /** Stops leading. The others elect a new leader when they miss one. */
    CompletableFuture<Void> toWhomeverTheyElect(int withinMillis) {
        return transfer(null, withinMillis);
    }

    private static CompletableFuture<Void> refused(Reason reason, String why) {
        return CompletableFuture.failedFuture(new MembersRefused(reason, why));
    }

    private CompletableFuture<Void> transfer(@Nullable RaftPeerId to, int withinMillis) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        try {
            executor.execute(() -> {
                try {
                    var unused = leader.transfer(to, withinMillis).whenComplete((reply, failure) -> {
                        if (failure != null) {
                            done.completeExceptionally(failure);
                        } else if (!reply.isSuccess()) {
                            done.completeExceptionally(reply.getException());
                        } else {
                            done.complete(null);
                        }
                    });
                } catch (IOException | RuntimeException e) {
                    done.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            done.completeExceptionally(e);
        }
        return done;
    }
}

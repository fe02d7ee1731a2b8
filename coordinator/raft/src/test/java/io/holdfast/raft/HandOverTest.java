package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.raft.MembersRefused.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What is refused before Ratis is asked; that it hands over is in {@link RaftJoinTest}. */
class HandOverTest {

    private static final int MILLIS = 100;

    private final List<String> asked = new ArrayList<>();
    private List<MemberProgress> members = List.of(up("n1", 0), up("n2", 0), up("n3", 0));
    private boolean isChanging;

    private final HandOver handOver = new HandOver(new HandOver.Leader() {
        @Override
        public List<MemberProgress> progress() {
            return members;
        }

        @Override
        public boolean isChangingMembers() {
            return isChanging;
        }

        @Override
        public CompletableFuture<RaftClientReply> transfer(@Nullable RaftPeerId to, int withinMillis) {
            asked.add(String.valueOf(to));
            return CompletableFuture.failedFuture(new IOException("not in time"));
        }
    }, Runnable::run, "n1");

    private static MemberProgress up(String id, long missing) {
        return new MemberProgress(id, missing, 100, true);
    }

    private void assertRefused(String id, Reason reason, String... why) {
        assertThatThrownBy(() -> handOver.to(id, MILLIS).get()).cause()
                .isInstanceOfSatisfying(MembersRefused.class, refused -> {
                    assertThat(refused.reason()).isEqualTo(reason);
                    assertThat(refused).hasMessageContainingAll(why);
                });
    }

    @Test
    void whoeverCannotTakeOverNowIsNotAsked() {
        assertRefused("n4", Reason.UNKNOWN_MEMBER, "n1, n2, n3");
        members = List.of(up("n1", 0), new MemberProgress("n2", 0, 15_000, false), up("n3", 5_000),
                up("n4", MemberProgress.UNKNOWN));
        assertRefused("n2", Reason.NOT_REACHED, "15 s ago");
        assertRefused("n3", Reason.NOT_REACHED, "5000 log entries");
        assertRefused("n4", Reason.NOT_REACHED, "has not caught up");
        isChanging = true;
        members = List.of(up("n1", 0), up("n2", 0));
        assertRefused("n2", Reason.UNDER_WAY, "membership change is in progress");
        members = List.of();
        assertRefused("n2", Reason.NO_LEADER, "is not the leader");
        assertThat(asked).isEmpty();
    }

    @Test
    void whoLeadsAlreadyIsDone() {
        assertThat(handOver.to("n1", MILLIS)).isCompleted();
        assertThat(asked).isEmpty();
    }

    @Test
    void aNodeThatDoesNotTakeOverInTimeIsAReason() {
        assertRefused("n2", Reason.NOT_REACHED, "n2 did not become the leader within 100 ms");
        assertThat(asked).containsExactly("n2");
    }

    @Test
    void anybodyIsWhoeverIsUpAndHasMost() {
        members = List.of(up("n1", 0), new MemberProgress("n2", 0, 9_000, false), up("n3", 3), up("n4", 1),
                up("n5", MemberProgress.UNKNOWN));
        assertThat(handOver.toAnybody(MILLIS)).isCompletedExceptionally();
        assertThat(asked).containsExactly("n4");
        members = List.of(up("n1", 0));
        assertThat(handOver.toAnybody(MILLIS).join()).as("it is alone").isEmpty();
    }
}

package io.holdfast.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.MemberProgress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RoomOfMajorityTest {

    private static final int MANY = 20;

    private final Set<String> full = new HashSet<>();
    private final Set<String> silent = new HashSet<>();
    private List<MemberProgress> members = List.of(member("n1", true), member("n2", true), member("n3", true));
    private boolean isAllowed = true;

    private final RoomOfMajority room = new RoomOfMajority("n1", new RoomOfMajority.Group() {
        @Override
        public List<MemberProgress> progress() {
            return members;
        }

        @Override
        public CompletableFuture<Boolean> askForRoom(String member) {
            return silent.contains(member)
                    ? CompletableFuture.failedFuture(new IllegalStateException("no answer"))
                    : CompletableFuture.completedFuture(!full.contains(member));
        }

        @Override
        public void allowNew(boolean allowed) {
            isAllowed = allowed;
        }
    });

    private static MemberProgress member(String id, boolean isUp) {
        return new MemberProgress(id, 0, 0, isUp);
    }

    private boolean isAllowedAfterLooks() {
        for (int i = 0; i < MANY; i++) {
            room.look();
        }
        return isAllowed;
    }

    @Test
    void newTransactionsNeedRoomOnAMajority() {
        full.add("n2");
        assertThat(isAllowedAfterLooks()).as("n1 and n3 are enough").isTrue();
        full.add("n3");
        assertThat(isAllowedAfterLooks()).isFalse();
        full.remove("n2");
        assertThat(isAllowedAfterLooks()).isTrue();
    }

    @Test
    void aNodeThatIsDownIsNoRoomEither() {
        members = List.of(member("n1", true), member("n2", true), member("n3", false));
        assertThat(isAllowedAfterLooks()).isTrue();
        full.add("n2");
        assertThat(isAllowedAfterLooks()).isFalse();
    }

    @Test
    void whoDoesNotAnswerIsNotTakenForFull() {
        silent.addAll(List.of("n2", "n3"));
        assertThat(isAllowedAfterLooks()).isTrue();
    }

    @Test
    void whoeverLeadsNoMoreForgetsWhatOthersSaid() {
        full.addAll(List.of("n2", "n3"));
        assertThat(isAllowedAfterLooks()).isFalse();
        members = List.of();
        assertThat(isAllowedAfterLooks()).isTrue();
    }
}

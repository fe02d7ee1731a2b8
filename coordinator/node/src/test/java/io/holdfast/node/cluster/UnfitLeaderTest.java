package io.holdfast.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.MemberProgress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UnfitLeaderTest {

    private static final int MANY = 10;
    private static final int VERY_MANY = 200;

    private final List<String> orders = new ArrayList<>();
    private final Set<String> full = new HashSet<>();
    private List<MemberProgress> members = List.of(up("n1", 0), up("n2", 0), up("n3", 0));
    private boolean isStalled;
    private boolean takesOver = true;

    private final UnfitLeader watch = new UnfitLeader("n1", new UnfitLeader.Lead() {
        @Override
        public List<MemberProgress> progress() {
            return members;
        }

        @Override
        public boolean isStalled() {
            return isStalled;
        }

        @Override
        public boolean hasRoom() {
            return !full.contains("n1");
        }

        @Override
        public boolean hasRoom(String member) {
            return !full.contains(member);
        }

        @Override
        public boolean handOver(String member) {
            orders.add("to " + member);
            return takesOver;
        }

        @Override
        public void stepDown() {
            orders.add("steps down");
        }
    });

    private static MemberProgress up(String id, long missing) {
        return new MemberProgress(id, missing, 100, true);
    }

    private void look(int times) throws InterruptedException {
        for (int i = 0; i < times; i++) {
            watch.look();
        }
    }

    @Test
    void aLeaderThatIsWellLeadsOn() throws Exception {
        full.add("n2");
        look(VERY_MANY);
        assertThat(orders).isEmpty();
    }

    @Test
    void aDiskThatStandsStillGivesTheLeadToOneThatWorks() throws Exception {
        isStalled = true;
        members = List.of(up("n1", 3), up("n2", 3), up("n3", 0), up("n4", 0), up("n5", 0));
        look(1);
        assertThat(orders).containsExactly("to n3");
    }

    @Test
    void aLeaderWhomNobodyCanRelieveAtOnceStepsDown() throws Exception {
        isStalled = true;
        takesOver = false;
        look(1);
        assertThat(orders).containsExactly("to n2", "steps down");
    }

    @Test
    void whereAllDisksStandStillOrNoMajorityWorksTheLeadStays() throws Exception {
        isStalled = true;
        members = List.of(up("n1", 3), up("n2", 3), up("n3", 3));
        look(VERY_MANY);
        members = List.of(up("n1", 3), up("n2", 0), new MemberProgress("n3", 0, 9_000, false));
        look(VERY_MANY);
        assertThat(orders).isEmpty();
        members = List.of(up("n1", 3), up("n2", 0), up("n3", 0));
        look(1);
        assertThat(orders).containsExactly("to n2");
    }

    @Test
    void aLeaderWithoutRoomLetsOneWithRoomLead() throws Exception {
        full.addAll(List.of("n1", "n2"));
        look(2);
        assertThat(orders).as("it may have room again in a moment").isEmpty();
        look(MANY);
        assertThat(orders).containsExactly("to n3");
    }

    @Test
    void whereNobodyHasRoomTheLeadStays() throws Exception {
        full.addAll(List.of("n1", "n2", "n3"));
        look(VERY_MANY);
        assertThat(orders).isEmpty();
        full.remove("n3");
        look(VERY_MANY);
        assertThat(orders).startsWith("to n3");
    }

    @Test
    void whoeverDoesNotLeadHasNothingToGive() throws Exception {
        full.add("n1");
        members = List.of();
        look(VERY_MANY);
        assertThat(orders).isEmpty();
    }
}

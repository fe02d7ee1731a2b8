package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.engine.group.GroupId;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** Which messages node n1 takes. */
class OwnGroupOnlyTest {

    private static final GroupId NEW = GroupId.random();
    private static final GroupId GIVEN = GroupId.forRunningGroup();

    /** As it comes from a node that sends for n1. */
    private static RaftRpcRequestProto from(String sender, GroupId group) {
        return GroupField.add(earlier(sender, group), group);
    }

    /** From a version that knows no ids of groups. */
    private static RaftRpcRequestProto earlier(String sender, GroupId group) {
        return RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8(sender))
                .setReplyId(ByteString.copyFromUtf8("n1"))
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GroupField.bytes(new GroupId(group.raftId()))))
                .build();
    }

    private static OwnGroupOnly nodeOf(GroupId own) {
        return new OwnGroupOnly("n1", () -> own, what -> {
        });
    }

    @Test
    void messagesOfTheOwnGroupAreTaken() {
        for (GroupId own : new GroupId[]{NEW, GIVEN, GroupId.NONE}) {
            assertThat(nodeOf(own).reason(from("n2", own))).isNull();
        }
    }

    @Test
    void anotherGroupIsRefusedWithBothNames() {
        GroupId other = GroupId.random();
        GroupId otherGiven = GroupId.forRunningGroup();
        assertThat(nodeOf(NEW).reason(from("n2", other))).contains("n2 of cluster " + other, "n1 of cluster " + NEW);
        assertThat(nodeOf(GIVEN).reason(from("n2", otherGiven))).contains(otherGiven.toString(), GIVEN.toString());
        assertThat(nodeOf(NEW).reason(from("n2", GIVEN))).isNotNull();
        assertThat(nodeOf(GIVEN).reason(from("n2", NEW))).isNotNull();
        assertThat(nodeOf(GroupId.NONE).reason(from("n2", NEW))).isNotNull();
    }

    @Test
    void whileARunningGroupIsGivenAnIdItsNodesUnderstandEachOther() {
        assertThat(nodeOf(GroupId.NONE).reason(from("n2", GIVEN))).isNull();
        assertThat(nodeOf(GIVEN).reason(from("n2", GroupId.NONE))).isNull();
        assertThat(nodeOf(GroupId.NONE).reason(earlier("n2", GroupId.NONE))).isNull();
    }

    @Test
    void aGroupWithAnIdRefusesNodesThatKnowNone() {
        assertThat(nodeOf(GIVEN).reason(earlier("n2", GroupId.NONE))).contains("without an id", GIVEN.toString());
    }

    @Test
    void whatIsForAnotherNodeIsRefused() {
        RaftRpcRequestProto forN3 = from("n2", NEW).toBuilder().setReplyId(ByteString.copyFromUtf8("n3")).build();
        assertThat(nodeOf(NEW).reason(forN3)).contains("for node n3", "this is node n1");
    }

    @Test
    void aSecondProcessOfTheSameNodeIsRefused() {
        assertThat(nodeOf(NEW).reason(from("n1", NEW))).contains("another process that calls itself node n1");
    }
}

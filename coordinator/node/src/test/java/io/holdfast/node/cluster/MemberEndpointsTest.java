package io.holdfast.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.engine.group.GroupId;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.raft.MembersRefused;
import io.holdfast.raft.MembersRefused.Reason;
import io.holdfast.raft.RaftSettings.Peer;
import io.holdfast.runtime.Leadership;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberEndpointsTest {

    private static final List<Peer> LEFT = List.of(new Peer("n1", "127.0.0.1", 1, "http://127.0.0.1:11"));

    private static final List<ClusterConfig.Member> MEMBERS = List.of(
            ClusterConfig.Member.parse("n1 127.0.0.1:1 http://127.0.0.1:11"),
            ClusterConfig.Member.parse("n2 127.0.0.1:2 http://127.0.0.1:12"));

    private final TestServer node = TestServer.ready();
    private final TestServer other = TestServer.ready();
    private final List<String> orders = new ArrayList<>();
    private final List<GroupView> views = new ArrayList<>();
    private final Set<String> full = new HashSet<>();
    private List<ClusterConfig.Member> founders = MEMBERS;
    private volatile String leads = "n1";
    private CompletableFuture<List<Peer>> outcome = CompletableFuture.completedFuture(LEFT);
    private GroupId group = GroupId.random();
    private Leadership.Place placeAfterHandOver = new Leadership.Place.Here();

    @AfterEach
    void stop() {
        node.close();
        other.close();
        views.forEach(GroupView::close);
    }

    /** What the log of a node would do, as the test says. */
    private final class Changes implements MemberChanges, Leadership {
        private final String self;
        private Leadership.Place place = new Leadership.Place.Here();

        Changes(String self) {
            this.self = self;
        }

        @Override
        public CompletableFuture<List<Peer>> add(ClusterConfig.Member added) {
            orders.add(self + " adds " + added.id());
            return outcome;
        }

        @Override
        public CompletableFuture<List<Peer>> remove(String id) {
            orders.add(self + " removes " + id);
            return id.equals(self)
                    ? CompletableFuture.failedFuture(new MembersRefused(Reason.LEADS, id + " leads"))
                    : outcome;
        }

        @Override
        public CompletableFuture<Void> lead(String id) {
            orders.add(self + " lets " + id + " lead");
            leads = id;
            return outcome.thenApply(done -> null);
        }

        @Override
        public void handOver() {
            orders.add(self + " hands over");
            place = placeAfterHandOver;
        }

        @Override
        public Leadership.Place place() {
            return place;
        }

        @Override
        public CompletableFuture<Void> change() {
            return new CompletableFuture<>();
        }
    }

    private void joins(TestServer server, String id, Standing standing) {
        List<ClusterConfig.Member> members = new ArrayList<>(founders);
        if (members.stream().noneMatch(member -> member.id().equals(id))) {
            members.add(ClusterConfig.Member.parse(id + " 127.0.0.1:3 http://127.0.0.1:13"));
        }
        ClusterConfig config = new ClusterConfig(id, members);
        Changes changes = new Changes(id);
        GroupId belongs = group;
        GroupView view = new GroupView(id, changes,
                () -> new NodeReport(leads.equals(id), !full.contains(id), List.of()),
                () -> belongs, null, null);
        views.add(view);
        server.server.join(new ClusterPart(config, new CurrentMembers(config), changes, () -> 1, () -> standing,
                new NoSnapshots(), changes, () -> null, view, () -> belongs));
    }

    /** An address at which nothing listens. */
    private static String nobody() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        }
    }

    private Answer add(String id, String api) {
        return node.post(MemberEndpoints.PATH,
                "{\"id\":\"%s\",\"log\":\"127.0.0.1:9\",\"api\":\"%s\"}".formatted(id, api));
    }

    private Answer remove(String id) {
        return node.send(node.request(MemberEndpoints.PATH + "/" + id).DELETE());
    }

    private static void assertError(Answer answer, int status, String code, String... message) {
        assertThat(answer.status()).as("%s", answer).isEqualTo(status);
        assertThat(answer.json().path("code").asText()).isEqualTo(code);
        assertThat(answer.message()).contains(message);
    }

    @Test
    void aServerThatIsAloneHasNoMembers() {
        assertError(add("n3", "http://127.0.0.1:3"), 404, "no_cluster", "cluster.members");
        assertError(remove("n3"), 404, "no_cluster", "cluster.members");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "3", "{}", "{\"id\":\"n3\"}",
            "{\"id\":\"n3\",\"log\":\"nowhere\",\"api\":\"http://127.0.0.1:3\"}",
            "{\"id\":\"n3\",\"log\":\"127.0.0.1:9\",\"api\":\"ftp://127.0.0.1:3\"}",
            "{\"id\":\"n 3\",\"log\":\"127.0.0.1:9\",\"api\":\"http://127.0.0.1:3\"}"})
    void whatIsNoMemberIsRefusedWithAnExample(String body) {
        joins(node, "n1", Standing.MEMBER);
        Answer answer = node.post(MemberEndpoints.PATH, body);
        assertThat(answer.status()).as("%s", answer).isEqualTo(400);
        assertThat(answer.json().path("allowed").asText()).contains("\"id\": \"n4\"");
        assertThat(orders).isEmpty();
    }

    @Test
    void whoDoesNotAnswerIsNotAdded() throws Exception {
        joins(node, "n1", Standing.MEMBER);
        assertError(add("n3", nobody()), 409, "member_unreachable",
                "n3 does not respond", "start it first");
        assertThat(orders).isEmpty();
    }

    @Test
    void whoeverIsAtThatAddressHasToBeTheOneThatIsAdded() {
        joins(node, "n1", Standing.MEMBER);
        joins(other, "n7", Standing.APPLICANT);
        assertError(add("n3", other.server.url()), 409, "member_unreachable", "is n7, not n3");
        assertThat(orders).isEmpty();
    }

    @Test
    void anApplicantIsAdded() {
        joins(node, "n1", Standing.MEMBER);
        joins(other, "n3", Standing.APPLICANT);
        Answer answer = add("n3", other.server.url());
        assertThat(answer.status()).as("%s", answer).isEqualTo(200);
        assertThat(answer.json().at("/members/0/api").asText()).isEqualTo("http://127.0.0.1:11");
        assertThat(orders).containsExactly("n1 adds n3");
    }

    @Test
    @Tag("extended")
    void nodeThatIsStillStartingIsNotCalledForeign() {
        joins(node, "n1", Standing.MEMBER);
        joins(other, "n3", Standing.MEMBER);
        assertError(add("n3", other.server.url()), 409, "member_unreachable", "n3 is not an applicant yet", "repeat");
        assertThat(orders).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"APPLICANT", "MEMBER"})
    void nodeOfAnotherGroupIsNotAdded(Standing standing) {
        joins(node, "n1", Standing.MEMBER);
        GroupId own = group;
        group = GroupId.random();
        joins(other, "n3", standing);
        assertError(add("n3", other.server.url()), 409, "member_unreachable", "n3 belongs to cluster " + group,
                "not to " + own);
        assertThat(orders).isEmpty();
    }

    @Test
    void theStoreOfAGroupIsForItsOwnNodes() {
        joins(node, "n1", Standing.MEMBER);
        assertError(node.get(ClusterEndpoints.SNAPSHOT), 409, "wrong_group", "a node without an ID requested");
        assertError(node.send(node.request(ClusterEndpoints.SNAPSHOT)
                .header(ClusterEndpoints.ASKING.toString(), "n2 127.0.0.1:7 http://127.0.0.1:17").GET()), 409,
                "wrong_group", "node n2 of cluster " + group + " is at 127.0.0.1:2", "at 127.0.0.1:7");
        GroupId other = GroupId.random();
        assertError(node.send(node.request(ClusterEndpoints.SNAPSHOT)
                .header(ClusterEndpoints.ASKING.toString(), "n9 127.0.0.1:9 http://127.0.0.1:19")
                .header(GroupHeaders.GROUP.toString(), other.value().toString()).GET()), 409, "wrong_group",
                "n9 of cluster " + other, "a snapshot of cluster " + group);
    }

    @ParameterizedTest
    @CsvSource({"n2,", "n1,7a1c9a52-7f0f-4b8e-9a39-0d6a3a3f4a11"})
    void aRequestForAnotherNodeIsNotAnswered(String toNode, @Nullable String toGroup) {
        joins(node, "n1", Standing.MEMBER);
        HttpRequest.Builder request = node.request("/api/v1/transactions/g1").GET()
                .header(GroupHeaders.NODE.toString(), toNode);
        if (toGroup != null) {
            request.header(GroupHeaders.GROUP.toString(), toGroup);
        }
        assertError(node.send(request), 503, "no_leader", "is for node " + toNode,
                "this is node n1 of cluster " + group);
    }

    @ParameterizedTest
    @CsvSource({"NO_LEADER,503,no_leader", "UNDER_WAY,409,change_under_way", "DUPLICATE,409,member_exists",
            "UNKNOWN_MEMBER,404,no_such_member", "LAST_MEMBER,409,last_member", "TOO_MANY,409,too_many_members",
            "NO_MAJORITY,409,no_majority", "NOT_REACHED,409,member_unreachable",
            "UNKNOWN_OUTCOME,504,unknown_outcome"})
    void eachReasonHasAnAnswerOfItsOwn(Reason reason, int status, String code) {
        joins(node, "n1", Standing.MEMBER);
        outcome = CompletableFuture.failedFuture(new MembersRefused(reason, "because of the test"));
        assertError(remove("n2"), status, code, "because of the test");
    }

    @Test
    void whatNobodyExpectedIsAnUnknownOutcome() {
        joins(node, "n1", Standing.MEMBER);
        outcome = CompletableFuture.failedFuture(new IllegalStateException("a bug"));
        assertError(remove("n2"), 504, "unknown_outcome", "a bug", "check the member list");
    }

    @Test
    void aLeaderThatIsToGoHandsOverAndPassesTheOrderOn() {
        joins(node, "n1", Standing.MEMBER);
        joins(other, "n2", Standing.MEMBER);
        placeAfterHandOver = new Leadership.Place.There("n2", URI.create(other.server.url()));
        Answer answer = remove("n1");
        assertThat(answer.status()).as("%s", answer).isEqualTo(200);
        assertThat(orders).containsExactly("n1 removes n1", "n1 hands over", "n2 removes n1");
    }

    @Test
    @Tag("extended")
    void aLeaderThatNobodyRelievesStays() {
        joins(node, "n1", Standing.MEMBER);
        assertError(remove("n1"), 503, "no_leader", "could not transfer leadership", "nothing was changed");
        assertThat(orders).containsExactly("n1 removes n1", "n1 hands over");
    }

    @Test
    void aNextLeaderThatDoesNotAnswerLeavesTheOutcomeUnknown() throws Exception {
        joins(node, "n1", Standing.MEMBER);
        placeAfterHandOver = new Leadership.Place.There("n2", URI.create(nobody()));
        assertError(remove("n1"), 504, "unknown_outcome", "the new leader, node n2", "check the member list");
    }

    private Answer lead(String id) {
        return node.post(MemberEndpoints.PATH + "/" + id + "/lead", "");
    }

    /** The second member is where the other server listens. */
    private void bothJoin() {
        founders = List.of(MEMBERS.getFirst(),
                ClusterConfig.Member.parse("n2 127.0.0.1:2 " + other.server.url()));
        joins(node, "n1", Standing.MEMBER);
        joins(other, "n2", Standing.MEMBER);
    }

    @Test
    void theLeadMovesToWhomeverIsNamed() {
        bothJoin();
        Answer answer = lead("n2");
        assertThat(answer.status()).as("%s", answer).isEqualTo(200);
        assertThat(answer.json().path("leader").asText()).isEqualTo("n2");
        assertThat(orders).containsExactly("n1 lets n2 lead");
        assertThat(lead("n1").status()).as("it leads already").isEqualTo(200);
        assertThat(orders).hasSize(1);
    }

    @Test
    void theLeadStaysWhereItIsForAReason() throws Exception {
        assertError(lead("n2"), 404, "no_cluster", "cluster.members");
        bothJoin();
        assertError(lead("n7"), 404, "no_such_member", "unknown member n7", "n2 127.0.0.1:2");
        full.add("n2");
        assertError(lead("n2"), 409, "member_full", "n2 has no disk space", "free up space on that node");
        assertThat(orders).isEmpty();
        full.add("n1");
        outcome = CompletableFuture.failedFuture(new MembersRefused(Reason.NOT_REACHED, "n2 has not caught up"));
        assertError(lead("n2"), 409, "member_unreachable", "n2 has not caught up");
        other.close();
        assertError(lead("n2"), 409, "member_unreachable", "n2 does not respond at " + founders.getLast().api());
    }
}

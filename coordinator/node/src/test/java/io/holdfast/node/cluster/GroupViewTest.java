package io.holdfast.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.auth.AccessToken;
import io.holdfast.engine.group.GroupId;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import io.holdfast.raft.MemberProgress;
import io.holdfast.runtime.Leadership;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two nodes as their logs would have them: what one does not know it asks the other. */
class GroupViewTest {

    private static final long PATIENCE_MILLIS = 300;

    private final TestServer follower = TestServer.ready();
    private final TestServer leader = TestServer.ready();
    private final List<GroupView> views = new ArrayList<>();
    private volatile Leadership.Place seenByFollower = new Leadership.Place.There("n2",
            URI.create(leader.server.url()));
    private volatile boolean leaderServes = true;

    private volatile MemberProgress ofFollower = new MemberProgress("n1", 3, 40, true);

    GroupViewTest() {
        joins(follower, "n1", () -> seenByFollower, () -> new NodeReport(false, false, List.of()));
        joins(leader, "n2", Leadership.Place.Here::new, () -> new NodeReport(leaderServes, true,
                List.of(ofFollower, new MemberProgress("n2", 0, 0, true),
                        new MemberProgress("n3", MemberProgress.UNKNOWN, 15_000, false))));
    }

    @AfterEach
    void stop() {
        follower.close();
        leader.close();
        views.forEach(GroupView::close);
    }

    private interface Seen {
        Leadership.Place place();
    }

    private void joins(TestServer server, String id, Seen seen, Supplier<NodeReport> own) {
        joins(server, id, seen, own, null);
    }

    private void joins(TestServer server, String id, Seen seen, Supplier<NodeReport> own, @Nullable AccessToken token) {
        ClusterConfig config = new ClusterConfig(id, List.of(
                ClusterConfig.Member.parse("n1 127.0.0.1:1 " + follower.server.url()),
                ClusterConfig.Member.parse("n2 127.0.0.1:2 " + leader.server.url()),
                ClusterConfig.Member.parse("n3 127.0.0.1:3 http://127.0.0.1:13")));
        Leadership leadership = new Leadership() {
            @Override
            public Place place() {
                return seen.place();
            }

            @Override
            public CompletableFuture<Void> change() {
                return new CompletableFuture<>();
            }
        };
        GroupView view = new GroupView(id, leadership, own, () -> GroupId.NONE, token, null, PATIENCE_MILLIS);
        views.add(view);
        server.server.join(new ClusterPart(config, new CurrentMembers(config), leadership, () -> 1,
                () -> Standing.MEMBER, new NoSnapshots(), new NoChanges(), () -> null, view, () -> GroupId.NONE));
    }

    @Test
    void aFollowerIsReadyOnlyOnceItVotesAndHasCaughtUp() {
        assertThat(ready(follower)).isEqualTo("200 ready");
        for (MemberProgress behind : List.of(new MemberProgress("n1", 50_000, 40, true),
                new MemberProgress("n1", MemberProgress.UNKNOWN, 40, true),
                new MemberProgress("another", 0, 0, true))) {
            ofFollower = behind;
            assertThat(ready(follower)).isEqualTo("503 catching_up");
        }
    }

    private static String ready(TestServer server) {
        Answer answer = server.get("/health/ready");
        return answer.status() + " " + answer.json().path("status").asText();
    }

    @Test
    void anyNodeSaysWhatTheLeaderKnows() {
        JsonNode asked = follower.get("/api/v1/cluster").json();
        assertThat(asked.path("node").asText()).isEqualTo("n1");
        assertThat(asked.path("hasRoom").asBoolean()).as("of the node itself").isFalse();
        assertThat(asked.at("/members/0/missingEntries").asLong()).isEqualTo(3);
        assertThat(asked.at("/members/1/up").asBoolean()).isTrue();
        assertThat(asked.at("/members/2/up").asBoolean(true)).isFalse();
        assertThat(asked.at("/members/2/silentMillis").asLong()).isEqualTo(15_000);
        assertThat(asked.at("/members/2/missingEntries").isNull()).isTrue();
        assertThat(asked.path("members")).isEqualTo(leader.get("/api/v1/cluster").json().path("members"));
    }

    @Test
    void withoutALeaderNobodyKnowsAndMembersAreNamedAllTheSame() {
        seenByFollower = new Leadership.Place.Nowhere();
        JsonNode asked = follower.get("/api/v1/cluster").json();
        assertThat(asked.path("members")).hasSize(3).allSatisfy(member -> {
            assertThat(member.path("id").asText()).isNotEmpty();
            assertThat(member.path("up").isNull()).isTrue();
        });
    }

    @Test
    void readyIsWhereARequestWouldBeServed() {
        assertThat(ready(leader)).isEqualTo("200 ready");
        assertThat(ready(follower)).isEqualTo("200 ready");
        leaderServes = false;
        assertThat(ready(leader)).isEqualTo("503 no_leader");
        assertThat(ready(follower)).isEqualTo("503 no_leader");
        leaderServes = true;
        assertThat(ready(follower)).isEqualTo("200 ready");
        leader.close();
        // This one may still share the answer to a question that the leader got before.
        ready(follower);
        assertThat(ready(follower)).isEqualTo("503 no_leader");
        seenByFollower = new Leadership.Place.Nowhere();
        assertThat(ready(follower)).isEqualTo("503 no_leader");
    }

    @Test
    void aNodeWhoseTokenTheLeaderRefusesIsNotReady() {
        AccessToken ofLeader = new AccessToken("correct-horse-battery");
        AccessToken own = new AccessToken("staple-battery-horse");
        try (TestServer guarded = TestServer.starting(ofLeader); TestServer node = TestServer.ready()) {
            seenByFollower = new Leadership.Place.There("n2", URI.create(guarded.server.url()));
            joins(guarded, "n2", Leadership.Place.Here::new, () -> new NodeReport(true, true, List.of()), ofLeader);
            joins(node, "n1", () -> seenByFollower, () -> NodeReport.NOTHING, own);
            assertThat(ready(node)).isEqualTo("503 no_leader");
            ofLeader.renew(new AccessToken("correct-horse-battery\nstaple-battery-horse"));
            assertThat(ready(node)).isEqualTo("200 ready");
        }
    }
}

package io.holdfast.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Core;
import io.holdfast.core.KindTerms;
import io.holdfast.dtm.transaction.DtmTopics;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestServer.Answer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Topics before a real core. */
class DtmTopicsTest {

    private static final String A = "http://127.0.0.1:1/a";
    private static final String B = "http://127.0.0.1:1/b";
    private static final String SUCCESS = "{\"dtm_result\":\"SUCCESS\"}";

    private final TestServer server = TestServer.ready();
    private final Core core = server.coordinator.runsCore();

    @AfterEach
    void stop() {
        server.close();
    }

    private Answer get(String query) {
        return server.get("/api/dtmsvr/" + query);
    }

    private void subscribe(String topic, String... urls) {
        for (String url : urls) {
            assertThat(get("subscribe?topic=" + topic + "&url=" + encoded(url) + "&remark=r").text())
                    .isEqualTo(SUCCESS);
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private Answer delete(String topic) {
        return server.send(server.request("/api/dtmsvr/topic/" + topic).DELETE());
    }

    private static String message(String gid, String... actions) {
        StringBuilder steps = new StringBuilder();
        for (String action : actions) {
            steps.append(steps.isEmpty() ? "" : ",").append("{\"action\":\"").append(action).append("\"}");
        }
        return "{\"gid\":\"" + gid + "\",\"trans_type\":\"msg\",\"steps\":[" + steps + "]}";
    }

    private Command.Begin begun() {
        return server.coordinator.commands().stream().filter(Command.Begin.class::isInstance)
                .map(Command.Begin.class::cast).reduce((first, last) -> last).orElseThrow();
    }

    @Test
    void aStepForATopicIsDoneByOneSubscriberAfterAnother() {
        subscribe("paid", A, B);
        subscribe("sent", A);

        assertThat(server.dtm("prepare", message("g", "topic://paid", "topic://sent", B)).text()).isEqualTo(SUCCESS);

        assertThat(begun().branches()).extracting(BranchSpec::branchId).containsExactly("01-01", "01-02", "02", "03");
        assertThat(begun().branches()).extracting(BranchSpec::forwardUrl).containsExactly(A, B, A, B);
        assertThat(begun().order().predecessors()).containsExactly(List.of(), List.of(0), List.of(1), List.of(2));
    }

    @Test
    void aPreparedMessageIsSentToItsSubscribersThoughTheTopicIsGone() {
        subscribe("paid", A);
        server.dtm("prepare", message("g", "topic://paid"));
        assertThat(delete("paid").text()).isEqualTo(SUCCESS);

        assertThat(server.dtm("submit", message("g", "topic://paid")).text()).isEqualTo(SUCCESS);
        assertThat(Objects.requireNonNull(core.find("g")).branches()).hasSize(1).first()
                .satisfies(branch -> assertThat(branch.forwardUrl()).isEqualTo(A));

        Answer other = server.dtm("submit", message("h", "topic://paid"));
        assertThat(other.status()).isEqualTo(400);
        assertThat(other.message()).startsWith("topic not found: paid");
        assertThat(core.find("h")).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            subscribe?topic=&url=http://127.0.0.1:1/a     | 400 | empty topic
            subscribe?topic=t                             | 400 | empty url
            subscribe?topic=paid&url=http://127.0.0.1:1/a | 500 | this url exists
            subscribe?topic=%20t&url=http://127.0.0.1:1/a | 400 | field topic
            subscribe?topic=t&url=http://10.1.2.3/a       | 400 | --allow 10.1.2.3
            subscribe?topic=t&url=ftp://127.0.0.1/a       | 400 | must begin with
            unsubscribe?topic=t&url=http://127.0.0.1:1/a  | 500 | no such a topic
            unsubscribe?topic=paid&url=http://h/          | 500 | no such an url
            """)
    void aWrongRequestIsRefused(String request, int status, String says) {
        subscribe("paid", A);
        String before = core.stateHash();

        Answer got = get(request);

        assertThat(got.status()).isEqualTo(status);
        assertThat(got.message()).contains(says);
        assertThat(core.stateHash()).isEqualTo(before);
    }

    @Test
    void aRepeatedSubscriptionIsASuccessAndChangesNothing() {
        subscribe("paid", A);
        long sequence = core.sequence();

        subscribe("paid", A);

        assertThat(core.sequence()).isEqualTo(sequence);
    }

    @Test
    void subscriptionsAtTheSameTimeAreAllKept() {
        server.coordinator.answersEach(command -> {
            if (command instanceof Command.PutValue put && !put.value().contains(B)) {
                // Another node's client is faster.
                server.coordinator.step(core,
                        new Command.PutValue("topics", "paid", "[{\"url\":\"" + B + "\",\"remark\":\"\"}]", 0));
            }
            return server.coordinator.step(core, command);
        });

        subscribe("paid", A);

        assertThat(core.values("topics", "paid", 1).getFirst().value()).contains(A, B);
    }

    @Test
    void theLastUnsubscribedAddressLeavesAnEmptyTopic() {
        subscribe("paid", "127.0.0.1:1/shop.Shop/Pay");
        assertThat(core.values("topics", "paid", 1).getFirst().value()).contains("\"grpc://127.0.0.1:1/shop.Shop/Pay");

        assertThat(get("unsubscribe?topic=paid&url=127.0.0.1:1/shop.Shop/Pay").text()).isEqualTo(SUCCESS);

        assertThat(get("unsubscribe?topic=paid&url=" + A).message()).isEqualTo("this topic is empty");
        assertThat(server.dtm("submit", message("g", "topic://paid")).message()).startsWith("topic not found");
        assertThat(delete("paid").text()).isEqualTo(SUCCESS);
        assertThat(delete("paid").message()).isEqualTo("storage: NotFound");
    }

    @Test
    void aNameWithASlashCanBeDeletedToo() {
        subscribe("orders%2Fpaid", A);

        assertThat(delete("orders%2Fpaid").text()).isEqualTo(SUCCESS);

        assertThat(core.values("topics", "", 9)).isEmpty();
    }

    @Test
    void theTopicsAreListedInPages() {
        subscribe("b", A);
        subscribe("a", A);
        subscribe("c", A);

        Answer first = get("scanKV?cat=topics&limit=2");
        Answer last = get("scanKV?cat=topics&limit=2&position=" + first.json().path("next_position").asText());

        assertThat(first.json().path("kv").findValuesAsText("k")).containsExactly("a", "b");
        assertThat(last.json().path("kv").findValuesAsText("k")).containsExactly("c");
        assertThat(last.json().path("next_position").asText()).isEmpty();
        assertThat(get("queryKV?cat=topics&key=b").text()).isEqualTo("{\"kv\":[{\"id\":0,\"create_time\":"
                + "\"2023-11-14T22:13:20Z\",\"update_time\":\"2023-11-14T22:13:20Z\",\"cat\":\"topics\",\"k\":\"b\","
                + "\"v\":\"[{\\\"url\\\":\\\"http://127.0.0.1:1/a\\\",\\\"remark\\\":\\\"r\\\"}]\",\"version\":2}]}");
        assertThat(get("queryKV?cat=topics&key=bb").text()).isEqualTo("{\"kv\":[]}");
        assertThat(get("queryKV?cat=others&key=b").text()).isEqualTo("{\"kv\":[]}");
        assertThat(get("queryKV?cat=topics").json().path("kv")).hasSize(3);
        assertThat(get("scanKV?limit=x").status()).isEqualTo(400);
    }

    @Test
    void anAddressThatIsNoLongerAllowedGetsNoMessage() {
        server.coordinator.step(core,
                new Command.PutValue("topics", "paid", "[{\"url\":\"http://10.1.2.3/\",\"remark\":\"\"}]", 0));

        Answer got = server.dtm("submit", message("g", "topic://paid"));

        assertThat(got.json().path("code").asText()).isEqualTo("address_not_allowed");
        assertThat(core.find("g")).isNull();
    }

    @Test
    void theirNumberIsBounded() {
        StringBuilder many = new StringBuilder();
        for (int i = 0; i < DtmTopics.MAX_SUBSCRIBERS; i++) {
            many.append(i == 0 ? "[" : ",").append("{\"url\":\"").append(A).append(i).append("\",\"remark\":\"\"}");
        }
        server.coordinator.step(core, new Command.PutValue("topics", "paid", many + "]", 0));
        assertThat(get("subscribe?topic=paid&url=" + A).status()).isEqualTo(413);

        String[] steps = {"topic://paid", "topic://paid", "topic://paid", "topic://paid", "topic://paid",
                "topic://paid"};
        assertThat(server.dtm("submit", message("g", steps)).message()).contains("more than 1000 branches");
    }

    @Test
    void aMessageWithoutAFingerprintIsNeitherAcknowledgedNorFailedForOtherSubscribers() {
        subscribe("paid", A);
        subscribe("refund", B);
        server.dtm("prepare", message("new", "topic://paid"));
        Command.Begin like = begun();
        server.coordinator.step(core,
                new Command.Begin("old", like.mode(), 0, like.policy(), like.order(), like.attributes(),
                        like.branches())
                        .as(new KindTerms.Message(((KindTerms.Message) like.kindTerms()).callback(), 0, 0, 0)));
        subscribe("paid", A + "2");

        Answer otherTopic = server.dtm("submit", message("old", "topic://refund"));
        assertThat(server.dtm("submit", message("old", "topic://paid")).text()).isEqualTo(SUCCESS);
        Answer retry = server.dtm("submit", message("old", "topic://paid"));

        assertThat(List.of(otherTopic, retry)).allSatisfy(answer -> {
            assertThat(answer.status()).isGreaterThanOrEqualTo(500);
            assertThat(answer.text()).contains("earlier version").doesNotContain("FAILURE");
        });
    }

    @Test
    void onlyMessagesHaveTopics() {
        subscribe("paid", A);

        Answer got = server.dtm("submit", message("g", "topic://paid").replace("msg", "saga"));

        assertThat(got.status()).isEqualTo(400);
        assertThat(got.message()).contains("a topic is allowed only in a message step");
    }

    /** An image on any page would be enough. */
    @Test
    void aWebPageOfAnotherOriginCannotSubscribe() {
        Answer got = server.get("/api/dtmsvr/subscribe?topic=t&url=" + A, "Sec-Fetch-Site", "cross-site");

        assertThat(got.status()).isEqualTo(403);
        assertThat(core.values("topics", "", 9)).isEmpty();
    }
}

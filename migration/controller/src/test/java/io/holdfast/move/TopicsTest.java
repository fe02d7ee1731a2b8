package io.holdfast.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.migration.json.JsonCodec;
import io.holdfast.migration.topics.Topics;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmSubscriber;
import io.holdfast.router.internal.dtm.Http;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicsTest {

    private final Topics.Ledger ledger = Topics.Ledger.inMemory();

    private static DtmClient client(EngineMock engine) {
        return new DtmClient(new Http(engine.url(), ""));
    }

    private static DtmClient subscribed(EngineMock engine, String... urls) {
        Object topics = Map.of("kv", List.of(Map.of("k", "paid", "v",
                JsonCodec.write(Stream.of(urls).map(url -> new DtmSubscriber(url, "r")).toList()))));
        engine.answers.put("scanKV?cat=topics&limit=1000&position=", topics);
        engine.answers.put("queryKV?cat=topics&key=paid", topics);
        return client(engine);
    }

    @Test
    void conflictingListsAreNotMerged() throws Exception {
        try (EngineMock source = new EngineMock(); EngineMock target = new EngineMock()) {
            Topics topics = new Topics(subscribed(source, "a:1/S/M", "b"), subscribed(target, "grpc://a:1/S/M", "c"));

            assertThat(topics.differences()).extracting(Topics.Difference::text)
                    .containsExactly("topic paid: only the old engine has b; only the new engine has c");
            assertThat(topics.copy(ledger).problems()).hasSize(1);
            assertThat(target.requests).noneMatch(request -> request.contains("subscribe"));
        }
    }

    @Test
    void copyDoesNotUndoAnUnsubscribeOnTheTarget() throws Exception {
        try (EngineMock source = new EngineMock(); EngineMock target = new EngineMock()) {
            Topics topics = new Topics(subscribed(source, "a", "b"), subscribed(target, "a"));

            assertThat(topics.copy(ledger).problems()).singleElement().asString().contains("only the old engine has b");
            assertThat(target.requests).noneMatch(request -> request.contains("subscribe"));
        }
    }

    @Test
    void topicIsCopiedInOrderAndNotAgainAfterItsDeletion() throws Exception {
        try (EngineMock source = new EngineMock(); EngineMock target = new EngineMock()) {
            Topics topics = new Topics(subscribed(source, "b", "a"), client(target));

            assertThat(topics.copy(ledger).problems()).isEmpty();
            assertThat(topics.copy(ledger).problems()).hasSize(1);
            topics.copyIfNew("paid", ledger);
            assertThat(target.requests).filteredOn(request -> request.contains("subscribe")).containsExactly(
                    "GET subscribe?topic=paid&url=b&remark=r null", "GET subscribe?topic=paid&url=a&remark=r null");
        }
    }

    @Test
    void topicWithARejectedSubscriberIsNotCopiedInPart() throws Exception {
        try (EngineMock source = new EngineMock(); EngineMock target = new EngineMock()) {
            target.answers.put("/api/v1/migration/addresses",
                    Map.of("rejected", List.of(Map.of("address", "b", "message", "not allowed"))));

            assertThat(new Topics(subscribed(source, "a", "b"), client(target)).copy(ledger)
                    .problems())
                    .containsExactly("topic paid: cannot subscribe b: not allowed");
            assertThat(target.requests).noneMatch(request -> request.contains("subscribe"));
        }
    }

    @Test
    void topicsOfAllPagesAreListed() throws Exception {
        try (EngineMock engine = new EngineMock()) {
            engine.answers.put("scanKV?cat=topics&limit=1000&position=", Map.of("next_position", "17"));
            engine.answers.put("scanKV?cat=topics&limit=1000&position=17",
                    Map.of("kv", List.of(Map.of("k", "paid", "v", "[]"))));

            assertThat(new DtmClient(new Http(engine.url(), "")).topics()).containsOnlyKeys("paid");
        }
    }
}

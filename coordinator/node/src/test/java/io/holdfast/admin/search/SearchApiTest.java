package io.holdfast.admin.search;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admin.TimeBudget;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.api.Mode;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.SagaOrder;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.node.config.ConfigLoader;
import io.holdfast.node.config.Setting;
import io.holdfast.node.engine.Nodes;
import io.holdfast.node.engine.RunningEngine;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestTokens;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The queries of the console, against a real engine whose archive was written before a restart. */
@Tag("extended")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SearchApiTest {

    private static final int FINISHED = 21_000;
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String BRANCH = "'branches':[{'branchId':'01','confirm':'http://127.0.0.1:8081/c','cancel':'http://127.0.0.1:8081/x','payload':{'a':'<b>'}}]";

    private RunningEngine engine;
    private TestServer server;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        open(data);
        post("transactions", "{'gid':'acme:old','businessKey':'acme:4711','labels':{'user':'42'}}");
        post("transactions/acme:old/operator/retry", "{'actor':'ann'}");
        post("transactions/acme:old/decision", "{'decision':'cancel'}");
        post("transactions", "{'gid':'acme:47110','parentGid':'acme:old'," + BRANCH + "}");
        post("transactions/acme:47110/decision", "{'decision':'confirm','tryResults':{'01':{'hold':7}}}");
        post("transactions/acme:47110/operator/retry", "{'actor':'ann'}");
        for (int from = 0; from < FINISHED; from += 1_000) {
            IntStream.range(from, from + 1_000)
                    .mapToObj(i -> engine.coordinator()
                            .submit(new Command.Begin("bulk:" + i, Mode.SAGA, 0, CallPolicy.NATIVE,
                                    SagaOrder.SEQUENTIAL, Attributes.NONE.withLabel("shard", "s" + i % 100),
                                    List.of(new BranchSpec("01", "", "", Payload.EMPTY)))))
                    .toList().forEach(CompletableFuture::join);
        }
        stop();
        open(data);
        begin("zeta:paused");
        post("transactions/zeta:paused/operator/pause", "{'actor':'ann'}");
    }

    private void open(Path data) throws Exception {
        engine = Nodes.start(
                ConfigLoader.load(null,
                        Map.of(Setting.DATA, List.of(data.toString()), Setting.MAX_FINISHED, List.of("10000"))),
                (call, whenDone) -> {
                });
        server = TestServer.secured(new LiveSettings(TestTokens.settings()), engine.coordinator());
    }

    @AfterAll
    void stop() throws Exception {
        server.close();
        engine.close();
    }

    @Test
    void pagingReturnsEveryMatchOnceInBothOrders() {
        List<String> expected = IntStream.range(0, FINISHED / 100).mapToObj(i -> "bulk:" + (i * 100 + 7)).toList();
        assertThat(all("transactions?label=shard=s7&limit=17&order=newest")).isEqualTo(expected.reversed());
        assertThat(all("transactions?label=shard=s7&limit=17&total=true"))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void filtersFindUnfinishedAndArchivedTransactions() {
        assertThat(all("transactions?text=USER=4")).containsExactly("acme:old");
        assertThat(all("transactions?label=user=4")).isEmpty();
        assertThat(all("transactions?parent=acme:old")).containsExactly("acme:47110");
        assertThat(all("transactions?target=127.0.0.1:8081&tenant=acme")).containsExactly("acme:47110");
        assertThat(all("transactions?trace=" + TRACE)).contains("acme:old").doesNotContain("bulk:1");
        assertThat(all("transactions?paused=true&order=newest&tenant=zeta")).containsExactly("zeta:paused");
    }

    @Test
    void exactMatchComesFirstAndOnce() {
        assertThat(all("transactions?text=acme:4711&limit=1")).containsExactly("acme:old", "acme:47110");
        assertThat(all("transactions?text=acme:4711&state=CONFIRMING")).containsExactly("acme:47110");
    }

    @Test
    void partialResultsSaySo() {
        JsonNode many = get("viewer", "transactions?total=true&limit=1").json();
        assertThat(many.path("totalExact").asBoolean(true)).isFalse();
        assertThat(many.path("total").asInt()).isBetween(1_000, FINISHED);

        Search.Result result = new Search(engine.coordinator(), new ListQuery(List.of(), null, "", 0, 0, "", 5),
                new SearchFilter(List.of(), CallFilter.NONE, "absent", "", "", "", null, null), false, Runnable::run,
                new TimeBudget(Duration.ZERO)).run().join();
        assertThat(result.complete()).isFalse();
        assertThat(result.nextCursor()).isNotEmpty();
        assertThat(result.reachedWallMillis()).isPositive();
    }

    @Test
    void tenantSeesOnlyItsOwnCounts() {
        assertThat(get("viewer", "overview").json().findValuesAsText("waitsFor")).contains("operator", "participant");
        JsonNode overview = get("acme-viewer", "overview").json();
        assertThat(overview.path("unfinished").asInt()).isEqualTo(1);
        assertThat(overview.at("/causes/0/target").asText()).isEqualTo("127.0.0.1:8081");

        JsonNode page = get("acme-viewer", "transactions?total=true&state=TRYING&state=CONFIRMING").json();
        assertThat(page.path("total").asInt()).isEqualTo(1);
        assertThat(page.path("totalExact").asBoolean()).isTrue();
        assertThat(page.at("/searched/transactions").asInt()).isEqualTo(1);
        assertThat(all("acme-viewer", "transactions?text=zeta:paused")).isEmpty();
        assertThat(all("acme-viewer", "audit?limit=9")).containsExactly("acme:47110", "acme:old");
        for (String path : List.of("transactions", "overview", "audit", "events")) {
            assertThat(get("acme-viewer", path + "?tenant=zeta").status()).as(path).isEqualTo(403);
        }
    }

    @Test
    void auditSpansUnfinishedAndArchivedTransactions() {
        assertThat(all("audit?actor=ann&limit=1")).containsExactly("zeta:paused", "acme:47110", "acme:old");
        assertThat(all("audit?actor=operator/ann&action=pause")).containsExactly("zeta:paused");
        assertThat(all("audit?to=2001-01-01T00:00:00Z")).isEmpty();
    }

    @Test
    void onlyOperatorsReadPayloads() {
        String branch = "transactions/acme:47110/branches/01/";
        assertThat(get("acme-operator", branch + "payload").json().path("content").asText())
                .isEqualTo("{\"a\":\"<b>\"}");
        assertThat(get("operator", "transactions/~/branches/~/tryResult?gid=acme:47110&branchId=01").json()
                .path("content").asText()).isEqualTo("{\"hold\":7}");
        for (String part : List.of("payload", "tryResult")) {
            assertThat(get("viewer", branch + part).status()).isEqualTo(403);
            assertThat(get("service", branch + part).status()).isEqualTo(403);
            assertThat(get("acme-operator", "transactions/zeta:paused/branches/01/" + part).status()).isEqualTo(404);
        }
    }

    @Test
    void batchAppliesToExactlyTheNamedTransactions() {
        begin("named");
        begin("other");
        JsonNode result = post("operator/settle",
                "{'gids':['named','named','acme:old','none'],'dryRun':false,'reason':'r','confirmCount':1}");

        assertThat(result.path("applied").asInt()).isEqualTo(1);
        assertThat(result.path("refused").findValuesAsText("code")).containsExactly("wrong_state", "not_found");
        assertThat(all("audit?action=settle")).containsExactly("named");
        assertThat(get("operator", "transactions/named/branches/01/payload").json().path("available").asBoolean(true))
                .isFalse();
        assertThat(post("operator/retry", "{'gids':['other'],'filter':{'states':[]},'dryRun':true}").path("matched")
                .asInt()).isEqualTo(1);
    }

    @Test
    void eventsShowOnlyTheTenantsChanges() throws Exception {
        try (HttpClient http = HttpClient.newHttpClient();
                Stream<String> lines = http.send(server.request("/api/v1/events", TestTokens.as("acme-viewer")).build(),
                        HttpResponse.BodyHandlers.ofLines()).body()) {
            begin("zeta:event");
            post("transactions/acme:event/block", "");

            assertThat(lines.filter(line -> line.startsWith("data:")).findFirst().orElseThrow())
                    .contains("acme:event", "\"skipped\":false").doesNotContain("zeta");
        }
    }

    @Test
    void badInputIsRejected() {
        for (String path : List.of("transactions?label=x", "transactions?trace=1", "transactions?order=up",
                "transactions?target=http://x/",
                "transactions?text=" + "x".repeat(257), "overview?tenant=a:b", "audit?cursor=1", "audit?action=x",
                "events?limit=0")) {
            assertThat(get("viewer", path).status()).as(path).isEqualTo(400);
        }
        for (String selection : List.of("'gids':[]", "'gids':[],'filter':{}", "'gids':['a'],'filter':{'paused':true}",
                "'gids':['a'],'cursor':'1'")) {
            assertThat(send("operator/retry", "{'dryRun':true," + selection + "}").status()).as(selection)
                    .isEqualTo(400);
        }
    }

    private void begin(String gid) {
        post("transactions", "{'gid':'" + gid + "','deadlineMillis':3600000," + BRANCH + "}");
    }

    private List<String> all(String path) {
        return all("viewer", path);
    }

    private List<String> all(String token, String path) {
        List<String> gids = new ArrayList<>();
        String cursor = "";
        do {
            TestServer.Answer page = get(token, path + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
            assertThat(page.status()).as(page.text()).isEqualTo(200);
            gids.addAll(page.json().findValuesAsText("gid"));
            cursor = page.json().path("nextCursor").asText();
        } while (!cursor.isEmpty());
        return gids;
    }

    private TestServer.Answer get(String token, String path) {
        return server.get("/api/v1/" + path, TestTokens.as(token));
    }

    private TestServer.Answer send(String path, String body) {
        return server.post("/api/v1/" + path, body.replace('\'', '"'), "authorization",
                "Bearer " + TestTokens.secret("operator"),
                "traceparent", "00-" + TRACE + "-00f067aa0ba902b7-01");
    }

    private JsonNode post(String path, String body) {
        TestServer.Answer answer = send(path, body);
        assertThat(answer.status()).as(answer.text()).isLessThan(300);
        return answer.json();
    }
}

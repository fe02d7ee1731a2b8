package io.holdfast.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import io.holdfast.discovery.NameUse;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.migration.settings.RoutingKeys;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.rpc.dtm.DtmProto;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RouteServerIT {

    enum Client {
        REST, JSON_RPC, GRPC
    }

    private final TestProxy proxy = new TestProxy();
    private final ScriptedEngine old = proxy.old;
    private final ScriptedEngine fresh = proxy.fresh;
    private final String gid = proxy.service + "-g";

    @AfterEach
    void close() {
        proxy.close();
    }

    private Reply.Kind send(Client client, String verb, String id, String type) {
        return send(client, verb, id, type, false);
    }

    private Reply.Kind send(Client client, String verb, String id, String type, boolean waits) {
        String body = "{'gid': '" + id + "', 'trans_type': '" + type + "', 'wait_result': " + waits + "}";
        Reply reply = switch (client) {
            case REST -> Reply.of(new Protocol.Rest(false), proxy.post(Call.REST + verb, body));
            case JSON_RPC -> Reply.of(new Protocol.JsonRpc("1"), proxy.post(Call.JSON_RPC,
                    "{'jsonrpc': '2.0', 'id': '1', 'method': '" + verb + "', 'params': " + body + "}"));
            case GRPC -> Reply.of(new Protocol.Grpc(),
                    proxy.send(GrpcFrames.request(Character.toUpperCase(verb.charAt(0)) + verb.substring(1),
                            DtmProto.DtmRequest.newBuilder().setGid(id).setTransType(type)
                                    .setTransOptions(DtmProto.DtmTransOptions.newBuilder().setWaitResult(waits)).build()
                                    .toByteArray())));
        };
        return reply.kind();
    }

    private boolean succeeds(String verb, String id, String type) {
        return send(Client.REST, verb, id, type) == Reply.Kind.SUCCESS;
    }

    @ParameterizedTest
    @EnumSource
    void everyModeFollowsTheRulesAndStaysPinnedAfterARollback(Client client) throws Exception {
        proxy.start();
        Map<String, String> begins = Map.of("saga", "submit", "tcc", "prepare", "xa", "prepare", "msg", "prepare",
                "workflow", client == Client.JSON_RPC ? "prepare" : "prepareWorkflow");
        begins.forEach((type, verb) -> assertThat(send(client, verb, gid + type, type)).isEqualTo(Reply.Kind.SUCCESS));
        proxy.rules("{}");
        begins.forEach((type, verb) -> send(client, "submit", gid + type, type));

        assertThat(fresh.calls).hasSize(10);
        assertThat(old.calls).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void aDefiniteRefusalFailsOver(Client client) throws Exception {
        proxy.start();
        fresh.respondWith(400, "address_not_allowed");

        assertThat(send(client, "submit", gid, "saga")).isEqualTo(Reply.Kind.SUCCESS);
        assertThat(fresh.calls.getFirst().request().headers().get("authorization")).isEqualTo("Bearer secret");
        assertThat(old.calls.getFirst().request().headers().get("authorization")).isNull();
        assertThat(proxy.journal("concat(left_upstream, '>', upstream)")).containsExactly("holdfast>dtm");
    }

    @Test
    @Tag("extended")
    void isNotReadyUntilMarked() throws Exception {
        proxy.start();
        AggregatedHttpRequest probe = AggregatedHttpRequest.of(HttpMethod.GET, "/health/ready");
        assertThat(proxy.send(probe).status().code()).isEqualTo(503);
        proxy.server().markReady();
        assertThat(proxy.send(probe).status().code()).isEqualTo(200);
    }

    @Test
    @Tag("extended")
    void keysAndGidsAreReadAsDtmReadsThemAndForwardedUnchanged() throws Exception {
        proxy.start();
        String body = "{\"gid\": \"other\",  \"Gid\": \"" + gid
                + ";\\r\\n-odd\", \"GID\": null, \"Trans_Type\": \"tcc\"}";
        proxy.post(Call.REST + "prepare", body);

        assertThat(fresh.calls.getFirst().request().contentUtf8()).isEqualTo(body);
        assertThat(fresh.calls.getFirst().request().headers().get("x-trace")).isEqualTo("t");
        assertThat(proxy.journal("gid")).containsExactly(gid + "-odd");
    }

    @Test
    void aRequestThatMayHaveRunDoesNotFailOver() throws Exception {
        proxy.start();
        fresh.respondWith(503, "");
        assertThat(succeeds("submit", gid, "saga")).isFalse();
        fresh.close();
        assertThat(succeeds("submit", gid, "saga")).isFalse();
        assertThat(old.calls).isEmpty();
        assertThat(succeeds("submit", gid + 2, "saga")).as("a first attempt does").isTrue();
    }

    @Test
    @Tag("extended")
    void aGidWithoutAnEntryStaysOnItsEngine() throws Exception {
        proxy.start();
        old.gids.addAll(List.of(gid + "old", gid + "taken"));
        fresh.gids.addAll(List.of(gid + "new", gid + "taken", gid + "busy"));
        succeeds("submit", gid + "old", "saga");
        succeeds("submit", gid + "taken", "saga");
        fresh.respondWith(429, "overloaded");
        succeeds("submit", gid + "busy", "saga");
        proxy.rules("{}");
        succeeds("submit", gid + "new", "saga");

        assertThat(old.calls).extracting(Call::gid).containsExactly(gid + "old");
        assertThat(fresh.calls).extracting(Call::gid).containsExactly(gid + "taken", gid + "busy", gid + "new");
    }

    @Test
    @Tag("extended")
    void theIndexStandsInForAHangingOrDeadEngineAcrossRestarts() throws Exception {
        old.gids.add(gid);
        proxy.start();
        old.hangs = true;
        assertThat(succeeds("submit", gid + 1, "saga")).isTrue();
        old.close();
        proxy.start();

        assertThat(succeeds("submit", gid + 2, "saga")).isTrue();
        assertThat(succeeds("submit", gid, "saga")).isFalse();
        assertThat(fresh.calls).hasSize(2);
    }

    @Test
    @Tag("extended")
    void theIndexProvesNothingWhileCallersBypassTheProxy() throws Exception {
        old.created = Instant.now();
        old.gids.add(gid + "direct");
        proxy.start();
        old.close();

        assertThat(succeeds("submit", gid, "saga")).isFalse();
        assertThat(fresh.calls).isEmpty();
    }

    @Test
    @Tag("extended")
    void theIndexProvesNothingAfterAnUnobservedPeriod() throws Exception {
        createTables();
        old.close();
        proxy.sql.update("insert into holdfast_gid_scans values (?, 1, 1, 0)", oldIndex());
        proxy.start();

        assertThat(succeeds("submit", gid, "saga")).isFalse();
        assertThat(fresh.calls).isEmpty();
    }

    private static void createTables() throws Exception {
        try (TestProxy other = new TestProxy()) {
            other.start();
        }
    }

    private String oldIndex() {
        return JournalId.hash(proxy.service + "\ndtm");
    }

    @Test
    @Tag("extended")
    void aSlowEngineKeepsAGidThatIsNotIndexedYet() throws Exception {
        proxy.start();
        old.latency = Duration.ofMillis(600);
        old.gids.add(gid);

        assertThat(succeeds("submit", gid, "saga")).isTrue();
        assertThat(fresh.calls).isEmpty();
    }

    @Test
    @Tag("extended")
    void theIndexDropsOnlyGidsThatTheEngineHasDeleted() throws Exception {
        createTables();
        old.gids.add(gid);
        proxy.sql.update("insert into holdfast_gids values (?, ?, 0), (?, 'deleted', 0)", oldIndex(),
                JournalId.ofGid(gid), oldIndex());
        proxy.start();

        assertThat(proxy.sql.column("select id from holdfast_gids where source = ?", oldIndex()))
                .containsExactly(JournalId.ofGid(gid));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void concurrentSubmitsReachDtmOnce(Client client) throws Exception {
        old.gids.add(gid);
        old.script = call -> {
            old.status = "submitted";
            return call.protocol().success();
        };
        proxy.start();
        for (String type : List.of("tcc", "xa")) {
            old.status = "prepared";
            CompletableFuture<Reply.Kind> other = CompletableFuture
                    .supplyAsync(() -> send(client, "submit", gid, type));
            assertThat(List.of(send(client, "submit", gid, type), other.join())).containsOnly(Reply.Kind.SUCCESS);
        }

        assertThat(old.calls).extracting(Call::type).containsExactly("tcc", "xa");
    }

    @Test
    @Tag("extended")
    void aSubmitThatMayStillArriveBlocksOtherInstances() throws Exception {
        old.gids.add(gid);
        old.respondWith(504, "");
        proxy.start();
        succeeds("submit", gid, "tcc");
        proxy.start();

        assertThat(succeeds("submit", gid, "tcc")).isFalse();
        old.status = "submitted";
        assertThat(succeeds("submit", gid, "tcc")).isTrue();
        assertThat(old.calls).hasSize(1);
    }

    @Test
    @Tag("extended")
    void aTopicChangeFailsUntilEveryEngineHasIt() throws Exception {
        proxy.start();
        AggregatedHttpRequest change = AggregatedHttpRequest.of(HttpMethod.GET,
                Call.REST + "unsubscribe?topic=news&url=a");
        fresh.respondWith(500, "");
        assertThat(proxy.send(change).contentUtf8()).contains("unavailable", "but not on holdfast");

        fresh.script = call -> ScriptedEngine.json(500, Map.of("message", "no such a topic"));
        assertThat(proxy.send(change).status().code()).isEqualTo(200);
    }

    @Test
    @Tag("extended")
    void withoutAnIndexOnlyIssuedGidsPassUntilTheEngineIsRetired() throws Exception {
        old.close();
        proxy.start();
        String issued = JsonCodec
                .readOrMissing(
                        proxy.send(AggregatedHttpRequest.of(HttpMethod.GET, Call.REST + "newGid")).content().array())
                .path("gid").asText();
        assertThat(succeeds("submit", issued, "saga")).isTrue();
        assertThat(proxy.post(Call.REST + "prepareWorkflow", "{'gid': '" + gid + "'}").contentUtf8())
                .contains("\"transaction\":\"the gid may exist on dtm");

        proxy.start("new: {engine: '" + fresh.url + "'}", Set.of("dtm"));
        assertThat(succeeds("submit", gid, "saga")).isTrue();
    }

    @Test
    @Tag("extended")
    void aClusterHidesADeadNodeAnElectionAndALostResponse() throws Exception {
        proxy.third.close();
        proxy.start("new: {engine: ['" + proxy.third.url + "', '" + fresh.url + "']}", Set.of());
        fresh.script = call -> switch (fresh.calls.size()) {
            case 1 -> ScriptedEngine.json(504, Map.of("code", "unknown_outcome"));
            case 2 -> ScriptedEngine.json(503, Map.of("code", "no_leader"));
            default -> ScriptedEngine.json(409, Map.of("message", "current status 'succeed', cannot sumbmit. FAILURE"));
        };

        assertThat(succeeds("submit", gid, "saga")).isTrue();
        assertThat(succeeds("submit", gid, "saga")).as("the client's own retry").isFalse();
        assertThat(old.calls).isEmpty();
    }

    @Test
    @Tag("extended")
    void aRefusalAfterALostResponseDoesNotFailOver() throws Exception {
        proxy.start();
        fresh.script = call -> ScriptedEngine.json(504,
                Map.of("code", fresh.calls.size() == 1 ? "unknown_outcome" : "overloaded"));

        assertThat(send(Client.REST, "submit", gid, "saga")).isEqualTo(Reply.Kind.LOST);
        assertThat(old.calls).isEmpty();
    }

    @Test
    @Tag("extended")
    void aRefusedBranchRemainsAFailureAfterTheAbort() throws Exception {
        proxy.start();
        succeeds("prepare", gid, "tcc");
        fresh.respondWith(400, "address_not_allowed");
        succeeds("registerBranch", gid, "tcc");
        fresh.script = call -> call.protocol().success();
        succeeds("abort", gid, "tcc");

        assertThat(proxy.journal("told")).containsExactly("unknown");
    }

    @Test
    @Tag("extended")
    void aRejectionIsRecordedWithItsLatency() throws Exception {
        proxy.start();
        fresh.script = call -> new CompletableFuture<AggregatedHttpResponse>().completeOnTimeout(
                ScriptedEngine.json(409, Map.of("message", "wait result not return success: FAILURE")), 100,
                TimeUnit.MILLISECONDS).join();
        succeeds("submit", gid, "saga");

        assertThat(proxy.journal("concat(told, facts, least(took_millis, 100))")).containsExactly("no@saga100");
    }

    @Test
    @Tag("extended")
    void aMalformedRequestLeavesNoEntry() throws Exception {
        proxy.start();
        old.close();
        fresh.respondWith(400, "invalid");

        assertThat(send(Client.REST, "submit", gid, "saga")).isEqualTo(Reply.Kind.INVALID);
        assertThat(proxy.journal("gid")).isEmpty();
    }

    @Test
    @Tag("extended")
    void aFailureThatATakeoverCausedDoesNotReachTheClient() throws Exception {
        proxy.rules("{}");
        proxy.start();
        succeeds("prepare", gid, "tcc");
        old.script = call -> {
            proxy.sql.update("update holdfast_journal set upstream = 'holdfast' where gid = ?", gid);
            return ScriptedEngine.json(409, Map.of("message", "FAILURE"));
        };

        assertThat(send(Client.REST, "submit", gid, "tcc")).isEqualTo(Reply.Kind.ERROR);
        assertThat(succeeds("submit", gid, "tcc")).isTrue();
    }

    @Test
    @Tag("extended")
    void everyKeySourceSelectsAMerchantRule() throws Exception {
        proxy.rules("{'rules': [{'merchant_id': '17', 'upstream': 'third', 'weight': 100}]}");
        proxy.start("""
                new: {engine: '%s'}
                upstreams: [{name: third, engine: '%s'}]
                keys: {merchant: [{header: X-Shop}, {query: shop}, {gid: 'shop([0-9]+)'}, {payload: a.0.shop}]}
                """.formatted(fresh.url, proxy.third.url), Set.of());
        String saga = "{'trans_type': 'saga', 'gid': '" + gid;
        proxy.post(Call.REST + "submit", saga + "1', 'branch_headers': {'x-shop': '17'}}");
        proxy.post(Call.REST + "submit?shop=17", saga + "2'}");
        proxy.post(Call.REST + "submit", saga + "shop17'}");
        proxy.post(Call.REST + "submit", saga + "3', 'payloads': ['x', '{\\'a\\': [{\\'shop\\': 17}]}']}");
        proxy.post(Call.REST + "submit", saga + "shop18'}");

        assertThat(proxy.third.calls).hasSize(4);
        assertThat(old.calls).extracting(Call::gid).containsExactly(gid + "shop18");
    }

    @Test
    @Tag("extended")
    void topicChangesReachAllEnginesAndMessagesNeedEqualSubscribers() throws Exception {
        proxy.start();
        proxy.send(AggregatedHttpRequest.of(HttpMethod.GET, Call.REST + "subscribe?topic=news&url=a%26b%3Bc%2B"));
        String message = "{'trans_type': 'msg', 'steps': [{'action': 'topic://news'}], 'gid': '" + gid;
        proxy.post(Call.REST + "submit", message + "1'}");
        old.subscriber = "http://127.0.0.1/b";
        proxy.post(Call.REST + "submit", message + "2'}");

        assertThat(fresh.calls).extracting(Call::gid).containsExactly("", gid + 1);
        assertThat(old.calls).extracting(Call::gid).containsExactly("", gid + 2);
        assertThat(old.calls.getFirst().request().path()).endsWith("url=a%26b%3Bc%2B");
    }

    @Test
    @Tag("extended")
    void drainingCompletesARequestInProgress() throws Exception {
        proxy.start();
        CompletableFuture<Void> received = new CompletableFuture<>();
        fresh.script = call -> {
            received.complete(null);
            return new CompletableFuture<AggregatedHttpResponse>()
                    .completeOnTimeout(call.protocol().success(), 1_500, TimeUnit.MILLISECONDS).join();
        };
        CompletableFuture<Boolean> result = CompletableFuture.supplyAsync(() -> succeeds("submit", gid, "saga"));
        received.get(30, TimeUnit.SECONDS);
        proxy.server().drain(Duration.ZERO);

        assertThat(result.join()).isTrue();
    }

    @Test
    @Tag("extended")
    void merchantIdSelectsTheRuleUnlessAnEarlierVersionPinnedTheRequest() throws Exception {
        proxy.rules("{'rules': [{'merchant_id': 'm', 'upstream': 'holdfast', 'weight': 100}]}");
        proxy.start();
        proxy.post("/v1/requests", "{'id': 'before'}");
        proxy.sql.update("update holdfast_journal set instance = '1@host' where service = ?", proxy.service);

        assertThat(proxy.post("/v1/requests", "{'id': 'r', 'merchant_id': 'm', 'note': 1}").contentUtf8())
                .contains("holdfast-r-");
        assertThat(proxy.post("/v1/requests", "{'id': 'before', 'merchant_id': 'm'}").contentUtf8())
                .contains("dtm-before-");
    }

    @Test
    @Tag("extended")
    void invalidInputOfTheRoutingApiIsNamed() throws Exception {
        proxy.start();
        succeeds("prepare", gid, "tcc");
        """
                /v1/requests/GID/told | {'told': 'yes', 'took_millis': '-5'} | 400 | 0 or greater
                /v1/requests/GID/told | {'told': 'maybe'} | 400 | yes, no, later, unknown
                /v1/requests/GID/told | {'told': 'no', 'reason': 'LONG'} | 400 | allowed: 64
                /v1/requests/GID/told | {'told': 'yes', 'facts': 'LONG'} | 400 | allowed: 200
                /v1/requests/GID/told | {'told': 'yes' | 400 | invalid JSON
                /v1/requestsfoo/GID/told | {'told': 'yes'} | 404 | allowed: POST /v1/requests
                /v1/requests/told | {'told': 'yes'} | 404 | no request
                /v1/requests/a+b%2Fc/told | {'told': 'yes'} | 404 | no request a+b/c
                /v1/requests | {} | 400 | the request ID
                /v1/requests | [1] | 400 | expected a JSON object
                /v1/requests | {'id': 1, 'domian': 'eu'} | 400 | unknown field domian
                /v1/requests | {'id': 1, 'merchant': 'a', 'merchantId': 'b'} | 400 | merchantId is another name
                /v1/requests/GID/told | {'told': 'yes', 'tookMillis': 5} | 200 | yes
                """.replace("GID", gid).replace("LONG", "x".repeat(300)).lines().forEach(line -> {
            String[] cells = line.split(" \\| ", -1);
            AggregatedHttpResponse response = proxy.post(cells[0], cells[1]);
            assertThat(response.status().code() + " " + response.contentUtf8()).as(line).startsWith(cells[2])
                    .contains(cells[3]);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "UNKNOWN"})
    @Tag("extended")
    void newTransactionsStayOnTheOldEngineWhileItMayShareTheServiceName(NameUse use) throws Exception {
        proxy.start();
        assertThat(succeeds("prepare", gid, "tcc")).isTrue();
        proxy.nameUse = use;
        assertThat(succeeds("submit", gid, "tcc")).isTrue();
        assertThat(succeeds("prepare", gid + "2", "tcc")).isTrue();

        assertThat(fresh.calls).extracting(Call::gid).containsExactly(gid, gid);
        assertThat(old.calls).extracting(Call::gid).containsExactly(gid + "2");
    }

    @Test
    @Tag("extended")
    void repeatedGrpcWorkflowReceivesTheResultThatDtmOmits() throws Exception {
        proxy.old.gids.add(gid);
        proxy.old.script = call -> GrpcFrames.response(DtmProto.DtmProgressesReply.newBuilder()
                .setTransaction(DtmProto.DtmTransaction.newBuilder().setStatus("succeed")).build().toByteArray());
        proxy.start();

        byte[] body = proxy.send(GrpcFrames.request("PrepareWorkflow",
                DtmProto.DtmRequest.newBuilder().setGid(gid).setTransType("workflow").build().toByteArray())).content()
                .array();

        assertThat(DtmProto.DtmProgressesReply.parseFrom(GrpcFrames.message(body)).getTransaction().getResult())
                .isEqualTo("NDI=");
    }

    @Test
    @Tag("extended")
    void topicChangeThatDtmWouldNeverLoadIsRefused() throws Exception {
        proxy.old.loadsTopics = false;
        proxy.start();

        assertThat(proxy.send(
                AggregatedHttpRequest.of(HttpMethod.GET, Call.REST + "subscribe?topic=news&url=http://127.0.0.1/b"))
                .contentUtf8()).contains("no longer loads");
        assertThat(proxy.old.calls).isEmpty();
        assertThat(proxy.fresh.calls).isEmpty();
    }

    private static AggregatedHttpResponse failure(Call call, String message) {
        return switch (call.protocol()) {
            case Protocol.Rest rest -> ScriptedEngine.json(409, Map.of("message", message));
            case Protocol.JsonRpc jsonRpc ->
                ScriptedEngine.json(200, Map.of("error", Map.of("code", -32_901, "message", message)));
            case Protocol.Grpc grpc -> GrpcFrames.error(GrpcFrames.ABORTED, message);
        };
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void aFailureAfterAWaitNeedsConfirmationByTheStoredTransaction(Client client) throws Exception {
        proxy.rules("{}");
        proxy.start();
        old.script = call -> failure(call, "wait result not return success: FAILURE");
        assertThat(send(client, "submit", gid, "saga", true)).as("no record").isEqualTo(Reply.Kind.ONGOING);
        old.gids.add(gid);
        Map.of("submitted", Reply.Kind.ONGOING, "succeed", Reply.Kind.SUCCESS, "aborting", Reply.Kind.FAILURE, "failed",
                Reply.Kind.FAILURE).forEach((status, expected) -> {
                    old.status = status;
                    assertThat(send(client, "submit", gid, "saga", true)).as(status).isEqualTo(expected);
                });

        old.status = "succeed";
        old.script = call -> failure(call, "current status 'succeed', cannot sumbmit. FAILURE");
        assertThat(send(client, "submit", gid, "saga", true)).isEqualTo(Reply.Kind.FAILURE);
    }

    @Test
    @Tag("extended")
    void aTakeoverDuringTheFirstWaitIsNotAFailure() throws Exception {
        proxy.rules("{}");
        proxy.start();
        old.status = "failed";
        old.gids.add(gid);
        old.script = call -> {
            proxy.sql.update("update holdfast_journal set upstream = 'holdfast' where gid = ?", gid);
            return failure(call, "FAILURE");
        };

        assertThat(send(Client.REST, "submit", gid, "saga", true)).isEqualTo(Reply.Kind.ERROR);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dtm", "holdfast"})
    @Tag("extended")
    void theIndexProvesNothingIfTheEngineFailedDuringAShortOutageOfTheProxy(String fallback) throws Exception {
        createTables();
        old.close();
        proxy.rules("{'default': '" + fallback + "', 'rules': [{'upstream': 'holdfast', 'weight': 100}]}");
        long lastScan = System.currentTimeMillis() - 10_000;
        proxy.sql.update("insert into holdfast_gid_scans values (?, ?, ?, 0)", oldIndex(), lastScan, lastScan);
        proxy.start();

        assertThat(succeeds("submit", gid, "saga")).isFalse();
        assertThat(fresh.calls).isEmpty();
    }

    @Test
    @Tag("extended")
    void anIssuedGidThatADirectCallerUsedStaysOnTheOldEngine() throws Exception {
        IssuedGids issued = new IssuedGids(proxy.service, Duration.ofDays(1), InstantSource.system());
        String used = issued.next();
        old.created = Instant.now();
        old.gids.add(used);
        proxy.start();

        assertThat(succeeds("submit", used, "saga")).isTrue();
        old.close();
        assertThat(fresh.calls).isEmpty();
        assertThat(succeeds("submit", issued.next(), "saga")).isTrue();
    }

    @Test
    @Tag("extended")
    void deletingATopicEmptiesItOnDtm() throws Exception {
        proxy.start();
        proxy.send(AggregatedHttpRequest.of(HttpMethod.DELETE, Call.REST + "topic/news"));
        proxy.rules("{'default': 'holdfast'}");
        proxy.send(GrpcFrames.request("DeleteTopic",
                DtmProto.DtmTopicRequest.newBuilder().setTopic("news").build().toByteArray()));

        assertThat(old.calls).hasSize(2).allMatch(call -> call.request().path().contains("unsubscribe?topic=news"));
        assertThat(fresh.calls).extracting(call -> call.request().path()).containsExactly(Call.REST + "topic/news",
                GrpcFrames.SERVICE + "DeleteTopic");
    }

    @Test
    @Tag("extended")
    void onlyTheFirstSubscriptionCopiesItsTopic() throws Exception {
        fresh.hasTopic = false;
        proxy.start();
        for (String url : List.of("b", "c")) {
            proxy.send(AggregatedHttpRequest.of(HttpMethod.GET, Call.REST + "subscribe?topic=news&url=" + url));
        }

        assertThat(fresh.calls).filteredOn(call -> call.operation() == Operation.CHANGE_TOPIC)
                .extracting(call -> RoutingKeys.query(call.request().path()).get("url", ""))
                .containsExactly(old.subscriber, "b", "c");
    }

    @Test
    @Tag("extended")
    void aTccSubmitDoesNotReachDtmWithoutTheTableOfLeases() throws Exception {
        createTables();
        old.gids.add(gid);
        // A type of the same name prevents the creation of the table.
        proxy.sql.update("alter table holdfast_leases rename to hidden_leases; create type holdfast_leases as enum ()");
        try {
            proxy.start();
            assertThat(proxy.post(Call.REST + "submit", "{'trans_type': 'tcc', 'gid': '" + gid + "'}").contentUtf8())
                    .contains("needs the table holdfast_leases");
            assertThat(old.calls).isEmpty();
        } finally {
            proxy.sql.update("drop type holdfast_leases; alter table hidden_leases rename to holdfast_leases");
        }
        assertThat(succeeds("submit", gid, "tcc")).isTrue();
    }
}

package io.holdfast.runtime.trace;

import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.holdfast.core.Attributes.Header;
import io.holdfast.engine.Participants.Call;
import io.holdfast.rpc.dtm.DtmGrpc;
import io.holdfast.rpc.dtm.DtmProto.DtmRequest;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.Branch;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.DecideRequest;
import io.holdfast.rpc.v1.Decision;
import io.holdfast.rpc.v1.HelloRequest;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.testkit.OtlpReceiver;
import io.holdfast.testkit.OtlpReceiver.Span;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the spans of a real engine at an OTLP receiver. */
@Tag("extended")
class TracingTest {

    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String CALLER = "b7ad6b7169203331";
    private static final String TRACEPARENT = "00-" + TRACE + "-" + CALLER + "-01";
    private static final String BEGIN = "/api/v1/transactions";
    private static final String DTM = "/api/dtmsvr/";
    private static final String TCC = "{'gid':'g','branches':[{'branchId':'shelf','confirm':'@200','cancel':'@200'}]}";

    @TempDir
    Path data;
    private OtlpReceiver receiver;

    @BeforeEach
    void startReceiver() throws IOException {
        receiver = new OtlpReceiver();
    }

    @AfterEach
    void stopReceiver() {
        receiver.close();
    }

    private TracedServer start(String... variables) throws Exception {
        Map<String, String> environment = new HashMap<>(receiver.environment());
        for (String variable : variables) {
            String[] parts = variable.split("=", 2);
            environment.put(parts[0], parts[1]);
        }
        return new TracedServer(data, environment);
    }

    private static void saga(TracedServer server, String gid, String... headers) throws Exception {
        server.post(BEGIN,
                "{'gid':'" + gid
                        + "','mode':'saga','branches':[{'branchId':'pay','action':'@200','compensate':'@200'}]}",
                headers);
        server.awaitEnd(gid);
    }

    private static void confirm(TracedServer server) throws Exception {
        server.post(BEGIN + "/g/decision", "{'decision':'confirm'}");
        server.awaitEnd("g");
    }

    private Span span(String name) {
        eventually(() -> receiver.spans().stream().anyMatch(span -> span.name().equals(name)));
        return receiver.spans().stream().filter(span -> span.name().equals(name)).findFirst().orElseThrow();
    }

    private static String traceparent(Span span) {
        return "00-" + span.traceId() + "-" + span.spanId() + "-01";
    }

    private void assertTree(String type, String... children) {
        Span root = span(type + " begin");
        List.of(children).forEach(name -> assertThat(span(name).parentId()).isEqualTo(root.spanId()));
        assertThat(root.parentId()).isEmpty();
        assertThat(receiver.spans()).hasSize(children.length + 1).allSatisfy(span -> {
            assertThat(span.traceId()).isEqualTo(root.traceId());
            assertThat(span.attributes()).containsEntry("txn.type", type).containsEntry("txn.id", "g")
                    .containsEntry("txn.correlation_id", "g");
            assertThat(span.isError()).isFalse();
        });
    }

    @Test
    void aCallContinuesTheTraceOfTheCaller() throws Exception {
        try (TracedServer server = start()) {
            saga(server, "g", "traceparent", TRACEPARENT, "tracestate", "a=1", "baggage",
                    "user=7,txn.parent_id=leg,txn.correlation_id=trip%201", "X-Trace-ID", "req-1");

            assertThat(span("saga begin")).extracting(Span::service, Span::kind, Span::traceId, Span::parentId)
                    .containsExactly("holdfast", "SERVER", TRACE, CALLER);
            Span action = span("action pay");
            assertThat(action).extracting(Span::kind, Span::parentId).containsExactly("CLIENT",
                    span("saga begin").spanId());
            assertThat(action.attributes()).containsEntry("txn.phase", "action").containsEntry("txn.correlation_id",
                    "trip 1");
            Headers sent = server.calls.remove();
            assertThat(List.of("traceparent", "tracestate", "baggage", "x-trace-id")).map(sent::getFirst)
                    .containsExactly(traceparent(action), "a=1", "user=7,txn.correlation_id=trip%201,txn.parent_id=g",
                            "req-1");
            eventually(() -> server.counted("exported") == 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"OTEL_EXPORTER_OTLP_ENDPOINT=", "OTEL_EXPORTER_OTLP_ENDPOINT=no url",
            "OTEL_SDK_DISABLED=true",
            "OTEL_EXPORTER_OTLP_PROTOCOL=grpc", "OTEL_TRACES_SAMPLER=unknown"})
    void withoutAValidConfigurationTheContextIsOnlyPropagated(String variable) throws Exception {
        try (TracedServer server = start(variable)) {
            saga(server, "g", "traceparent", TRACEPARENT, "baggage", "user=7", "X-Trace-ID", "req-1");

            Headers sent = server.calls.remove();
            assertThat(List.of("traceparent", "baggage", "x-trace-id")).map(sent::getFirst)
                    .containsExactly(TRACEPARENT, "user=7,txn.correlation_id=g", "req-1");
        }
        assertThat(receiver.spans()).isEmpty();
    }

    @Test
    void theCallersFlagDecidesAndOtherwiseTheSampler() throws Exception {
        try (TracedServer server = start("OTEL_TRACES_SAMPLER=parentbased_traceidratio", "OTEL_TRACES_SAMPLER_ARG=0")) {
            saga(server, "new");
            saga(server, "unsampled", "traceparent", "00-" + TRACE + "-" + CALLER + "-00");
            assertThat(server.calls).hasSize(2)
                    .allSatisfy(sent -> assertThat(sent.getFirst("traceparent")).endsWith("-00"));
            saga(server, "g", "traceparent", TRACEPARENT);

            assertThat(span("action pay").traceId()).isEqualTo(TRACE);
            assertThat(receiver.spans()).hasSize(2)
                    .allSatisfy(span -> assertThat(span.attributes()).containsEntry("txn.id", "g"));
        }
    }

    @Test
    void anUnsampledTransactionPropagatesItsContextWithoutNewSpans() throws Exception {
        try (TracedServer server = start()) {
            server.post(DTM + "submit", "{'gid':'g','trans_type':'saga','wait_result':true,'payloads':['{}','{}'],"
                    + "'steps':[{'action':'@200'},{'action':'@200'}]}", "traceparent",
                    "00-" + TRACE + "-" + CALLER + "-00");

            assertThat(server.calls).hasSize(2)
                    .allSatisfy(sent -> assertThat(sent.getFirst("baggage")).contains("txn.correlation_id=g"));
            assertThat(server.calls.stream().map(sent -> sent.getFirst("traceparent")).distinct()).singleElement()
                    .asString().contains(TRACE).endsWith("-00");
        }
    }

    @Test
    void aTraceSurvivesARepeatedBeginAndARestart() throws Exception {
        String tcc = TCC.replace("@200", "branch:shelf");
        try (TracedServer server = start()) {
            server.post(BEGIN, tcc, "X-Trace-ID", TRACE);
            server.post(BEGIN, tcc, "X-Trace-ID", TRACE);
            assertThat(span("tcc begin").traceId()).isEqualTo(TRACE);
        }
        try (TracedServer server = start(); StreamParticipant shelf = new StreamParticipant(server.channel, "shelf")) {
            server.post(BEGIN + "/g/decision", "{'decision':'cancel','reason':'sold out'}");

            assertTree("tcc", "tcc decide", "cancel shelf");
            assertThat(shelf.calls).hasSize(1);
            assertThat(span("tcc decide").attributes()).containsEntry("txn.decision", "cancel")
                    .containsEntry("txn.reason", "sold out");
        }
    }

    @Test
    void aConfirmAfterNinetySecondsHasItsOwnLinkedTraceAndIsSampledLikeItsBegin() throws Exception {
        try (TracedServer server = start("OTEL_TRACES_SAMPLER=parentbased_always_off")) {
            server.post(BEGIN, TCC, "traceparent", TRACEPARENT);
            server.clockOffset = Duration.ofSeconds(90);
            confirm(server);

            Span late = span("confirm shelf");
            assertThat(late.traceId()).isNotEqualTo(TRACE);
            assertThat(late.parentId()).isEmpty();
            assertThat(late.links()).containsExactly(span("tcc begin").spanId());
            assertThat(server.calls.remove().getFirst("traceparent")).isEqualTo(traceparent(late));
        }
    }

    @Test
    void anUnknownResultIsAnErrorButARejectionIsNot() throws Exception {
        try (TracedServer server = start()) {
            server.post(DTM + "submit",
                    "{'gid':'g','trans_type':'saga','steps':[{'action':'@409','compensate':'@500'}],'payloads':['{}']}");

            assertThat(span("action 01").isError()).isFalse();
            assertThat(span("action 01").attributes()).containsEntry("txn.result", "failure");
            assertThat(span("compensate 01").isError()).isTrue();
        }
    }

    @Test
    void traceHeadersAreNotPartOfTheContentOfAMessage() throws Exception {
        try (TracedServer server = start()) {
            server.post(DTM + "prepare", "{'gid':'g','trans_type':'msg','steps':[{'action':'@200'}],'payloads':['{}'],"
                    + "'query_prepared':'@200','branch_headers':{'x-tenant':'a'}}");
            server.post(DTM + "submit", "{'gid':'g','trans_type':'msg'}", "X-Trace-ID", "req-1");
            assertTree("message", "message decide", "action 01");

            server.post(DTM + "submit", "{'gid':'g','trans_type':'msg'}", "X-Trace-ID", "req-2");
        }
    }

    @Test
    void anXaSubmitThatReplacesTheHeadersKeepsItsTraceHeaders() throws Exception {
        try (TracedServer server = start()) {
            server.post("/api/json-rpc",
                    "{'jsonrpc':'2.0','id':'1','method':'prepare','params':{'gid':'g','trans_type':'xa'}}");
            server.post(DTM + "registerBranch", "{'gid':'g','trans_type':'xa','branch_id':'01','url':'@200'}");
            server.post(DTM + "submit", "{'gid':'g','trans_type':'xa','branch_headers':{'x-a':'1'}}", "X-Trace-ID",
                    "req-1");

            assertTree("xa", "xa decide", "commit 01");
            assertThat(server.calls.remove().getFirst("x-trace-id")).isEqualTo("req-1");
        }
    }

    @Test
    void aWorkflowHasSpansForItsCallbackAndForItsDecisionOverGrpc() throws Exception {
        try (TracedServer server = start()) {
            server.post(DTM + "prepareWorkflow",
                    "{'gid':'g','trans_type':'workflow','query_prepared':'@425','retry_interval':1,"
                            + "'custom_data':'{\\'name\\':\\'trip\\',\\'data\\':\\'\\'}'}");
            assertThat(span("callback 00").parentId()).isEqualTo(span("workflow begin").spanId());

            DtmGrpc.newBlockingStub(server.channel).submit(DtmRequest.newBuilder().setGid("g").setTransType("workflow")
                    .putReqExtra("status", "succeed").build());
            assertThat(span("workflow decide").parentId()).isEqualTo(span("workflow begin").spanId());
        }
    }

    @Test
    void aConnectedServiceReceivesTheContextOfTheRelayedTryAndOfTheConfirm() throws Exception {
        try (TracedServer server = start();
                StreamParticipant service = new StreamParticipant(server.channel, "stock")) {
            var api = CoordinatorGrpc.newBlockingStub(server.channel);
            assertThat(api.hello(HelloRequest.getDefaultInstance()).getFeaturesList()).contains("trace-context");
            api.begin(BeginRequest.newBuilder().setGid("g").setTraceparent(TRACEPARENT).setParentGid("trip")
                    .setXTraceId("req-1")
                    .addBranches(Branch.newBuilder().setBranchId("01").setForwardUrl("branch:stock")
                            .setBackwardUrl("branch:stock"))
                    .build());
            api.try_(TryRequest.newBuilder().setGid("g").setBranchId("01").setAddress("branch:stock")
                    .setTimeoutMillis(20_000)
                    .setTraceparent(TRACEPARENT).build());
            api.decide(DecideRequest.newBuilder().setGid("g").setDecision(Decision.DECISION_CONFIRM)
                    .setTraceparent(TRACEPARENT).build());
            server.awaitEnd("g");

            assertThat(List.of(span("try stock"), span("tcc decide"))).map(Span::parentId).containsOnly(CALLER);
            assertThat(service.calls).map(Call::traceparent).containsExactly(traceparent(span("try stock")),
                    traceparent(span("confirm stock")));
            assertThat(service.calls).allSatisfy(call -> assertThat(call.headers()).containsExactlyInAnyOrder(
                    new Header("x-trace-id", "req-1"),
                    new Header("baggage", "txn.correlation_id=trip,txn.parent_id=g")));
        }
    }

    @Test
    void aWorkerReceivesTheContextOfTheCall() throws Exception {
        try (TracedServer server = start(); StreamParticipant worker = new StreamParticipant(server.channel)) {
            saga(server, "g");

            assertTree("saga", "action pay");
            assertThat(worker.calls.remove()).extracting(Call::traceparent, Call::headers)
                    .containsExactly(traceparent(span("action pay")),
                            List.of(new Header("baggage", "txn.correlation_id=g")));
        }
    }

    @Test
    void eachBeginOnAStreamStartsItsOwnTrace() throws Exception {
        try (TracedServer server = start()) {
            ClientFrame.Builder frame = ClientFrame.newBuilder();
            for (int i = 1; i <= 3; i++) {
                frame.addRequests(
                        StreamRequest.newBuilder().setRequestId(i).setBegin(BeginRequest.getDefaultInstance()));
            }
            assertThat(ClientCalls
                    .blockingBidiStreamingCall(server.channel, CoordinatorGrpc.getConnectMethod(), CallOptions.DEFAULT)
                    .write(frame.build())).isTrue();

            eventually(() -> receiver.spans().size() == 3);
            assertThat(receiver.spans()).map(Span::traceId).doesNotHaveDuplicates();
            assertThat(receiver.orphans()).isEmpty();
        }
    }

    @Test
    void explicitTraceOfAStreamAppliesToItsBegins() throws Exception {
        try (TracedServer server = start()) {
            Metadata metadata = new Metadata();
            metadata.put(Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER),
                    "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01");
            ClientFrame frame = ClientFrame.newBuilder()
                    .addRequests(StreamRequest.newBuilder().setRequestId(1).setBegin(BeginRequest.getDefaultInstance()))
                    .build();
            assertThat(ClientCalls.blockingBidiStreamingCall(
                    ClientInterceptors.intercept(server.channel, MetadataUtils.newAttachHeadersInterceptor(metadata)),
                    CoordinatorGrpc.getConnectMethod(), CallOptions.DEFAULT).write(frame)).isTrue();

            eventually(() -> receiver.spans().size() == 1);
            assertThat(receiver.spans()).map(Span::traceId).containsExactly("a".repeat(32));
        }
    }

    @Test
    void aStoppedCollectorStopsNoTransaction() throws Exception {
        try (TracedServer server = start("OTEL_EXPORTER_OTLP_TIMEOUT=200")) {
            receiver.close();
            saga(server, "g");

            eventually(() -> server.counted("failed") == 2);
            assertThat(server.counted("exported")).isZero();
        }
    }

    @Test
    void aHangingCollectorBlocksNeitherTransactionsNorShutdownAndTheQueueIsBounded() throws Exception {
        try (ServerSocket hanging = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            long stopNanos;
            try (TracedServer server = start("OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:" + hanging.getLocalPort(),
                    "OTEL_EXPORTER_OTLP_TIMEOUT=120000", "OTEL_BSP_EXPORT_TIMEOUT=120000", "OTEL_BSP_MAX_QUEUE_SIZE=8",
                    "OTEL_BSP_MAX_EXPORT_BATCH_SIZE=4")) {
                for (int i = 0; i < 50; i++) {
                    saga(server, "g" + i);
                }
                assertThat(server.counted("dropped")).isGreaterThanOrEqualTo(100 - 8 - 4);
                stopNanos = System.nanoTime();
            }
            assertThat(Duration.ofNanos(System.nanoTime() - stopNanos)).isLessThan(Duration.ofSeconds(20));
        }
    }
}

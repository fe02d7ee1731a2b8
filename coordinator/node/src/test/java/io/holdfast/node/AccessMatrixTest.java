package io.holdfast.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import com.linecorp.armeria.client.BlockingWebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.server.Route;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.auth.Role;
import io.holdfast.node.testing.TestServer;
import io.holdfast.node.testing.TestTokens;
import io.holdfast.rpc.dtm.DtmProto;
import io.holdfast.rpc.v1.BeginRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Calls every endpoint of every protocol with every role, with and without a tenant, and without a token. */
class AccessMatrixTest {

    private static final String DTM = "\\w+ /(api/dtmsvr|dtmgimp.Dtm)/";
    private static final String GRPC = "POST /holdfast.v1.Coordinator/";

    /** @param callers the tokens that are admitted besides {@code admin}; {@code tenants} admits their variants with a tenant too */
    private record Row(String callers, String endpoints) {
        boolean admits(Role role, boolean hasTenant) {
            return (role == Role.ADMIN || callers.contains(role.wireName()))
                    && (!hasTenant || callers.contains("tenants"));
        }
    }

    /** The table of docs/operations/access.md, stated independently of the server's. */
    private static final List<Row> TABLE = List.of(
            new Row("service worker viewer operator tenants", ServerOperationsTest.OPEN + "|" + GRPC + "Hello"),
            new Row("viewer operator tenants", "GET /api/v1/(session|topics|tenants)"),
            new Row("service operator tenants", "POST /api/json-rpc"
                    + "|POST /api/v1/(gids|sagas|heartbeats|transactions(/x/(branches|decision|prepare|resolve|block|signals))?)|"
                    + DTM + "(newGid|prepare(Workflow)?|submit|abort|register\\w*Branch|(un)?subscribe)|"
                    + GRPC
                    + "(NewGids|Begin|Register|Bind|Decide|Prepare|Resolve|Signal|AwaitSignal|ReportResult|Heartbeat|Try|VerifyContext|Connect)"),
            new Row("service viewer operator tenants", "\\w+ /api/ping|GET /api/v1/transactions/x(/wait|/events)?|"
                    + DTM + "(version|query)|" + GRPC + "(Get|Wait|Watch)"),
            new Row("viewer operator tenants", "GET /api/v1/(overview|events|audit)"),
            new Row("operator tenants", "GET /api/v1/transactions/x/branches/x/(payload|tryResult)"),
            new Row("service worker operator tenants", "POST /holdfast.v1.Workers/Work"),
            new Row("viewer operator tenants", "GET /api/v1/(transactions|branches)|\\w+ /openapi.json|"
                    + DTM + "(all|scanKV|queryKV)|" + GRPC + "List"),
            new Row("viewer operator", "\\w+ (/api)?/metrics|GET /api/v1/(workers|cluster|settings|locks)"),
            new Row("viewer operator tenants", "GET /api/v1/transactions/x/branches/x/steps"),
            new Row("operator tenants", "POST /api/v1/(transactions/x/)?operator/x|"
                    + DTM + "(forceStop|reset(Next)?CronTime|topic/x|DeleteTopic)|" + GRPC + "Operate(All)?"),
            new Row("viewer operator", "GET /api/v1/(participants|statistics|nodes|cluster/node|health-report|seata)"),
            new Row("viewer operator tenants", "GET /api/v1/transactions/x/attempts"),
            new Row("operator", "\\w+ /api/v1/(migration|backups)/.*"),
            new Row("", "\\w+ /api/v1/cluster/(?!node$).*"));

    /** Valid requests for the transaction {@code zeta:1}: method, path, and JSON or protobuf text. */
    private static final String FOREIGN_REQUESTS = """
            POST /api/v1/transactions {"gid":"zeta:1"}
            POST /api/v1/transactions/zeta:1/decision {"decision":"cancel"}
            POST /api/v1/transactions/zeta:1/prepare {"callback":"branch:holdfast-commit@a"}
            POST /api/v1/transactions/zeta:1/resolve {"decision":"cancel"}
            POST /api/v1/transactions/zeta:1/signals {"name":"paid","id":"1"}
            POST /api/v1/transactions/zeta:1/operator/pause {"reason":"test"}
            GET /api/v1/transactions/zeta:1
            GET /api/v1/transactions/zeta:1/wait
            GET /api/v1/transactions/zeta:1/attempts
            GET /api/v1/transactions/zeta:1/events
            GET /api/dtmsvr/query?gid=zeta:1
            GET /api/dtmsvr/all?gid=zeta:1
            POST /api/dtmsvr/prepare {"gid":"zeta:1","trans_type":"tcc"}
            POST /api/dtmsvr/submit {"gid":"zeta:1","trans_type":"tcc"}
            POST /api/dtmsvr/abort {"gid":"zeta:1","trans_type":"tcc"}
            POST /api/dtmsvr/forceStop {"gid":"zeta:1"}
            POST /api/dtmsvr/resetNextCronTime {"gid":"zeta:1"}
            POST /api/json-rpc {"jsonrpc":"2.0","id":"1","method":"abort","params":{"gid":"zeta:1","trans_type":"tcc"}}
            POST /dtmgimp.Dtm/Prepare Gid:"zeta:1" TransType:"tcc"
            POST /dtmgimp.Dtm/Submit Gid:"zeta:1" TransType:"tcc"
            POST /dtmgimp.Dtm/Abort Gid:"zeta:1" TransType:"tcc"
            POST /holdfast.v1.Coordinator/Begin gid:"zeta:1" mode:1
            POST /holdfast.v1.Coordinator/Bind gid:"zeta:1" branch_id:"a" address:"branch:stock@a"
            POST /holdfast.v1.Coordinator/Decide gid:"zeta:1" decision:1
            POST /holdfast.v1.Coordinator/Prepare gid:"zeta:1" callback:"branch:holdfast-commit@a"
            POST /holdfast.v1.Coordinator/Resolve gid:"zeta:1" decision:1
            POST /holdfast.v1.Coordinator/Signal gid:"zeta:1" name:"paid" id:"1"
            POST /holdfast.v1.Coordinator/AwaitSignal gid:"zeta:1" branch_id:"01" step:1
            POST /holdfast.v1.Coordinator/ReportResult gid:"zeta:1" branch_id:"01"
            POST /holdfast.v1.Coordinator/Get gid:"zeta:1"
            POST /holdfast.v1.Coordinator/Wait gid:"zeta:1"
            POST /holdfast.v1.Coordinator/Watch gid:"zeta:1"
            POST /holdfast.v1.Coordinator/Operate gid:"zeta:1" action:1
            POST /holdfast.v1.Coordinator/Connect requests{get{gid:"zeta:1"}} requests{request_id:1 decide{gid:"zeta:1" decision:1}}
            """;

    @AutoClose
    private final TestServer server = TestServer.secured(new LiveSettings(TestTokens.settings()));
    private final BlockingWebClient client = BlockingWebClient.of(server.server.url());

    @Test
    void everyEndpointAdmitsExactlyTheCallersOfItsRow() throws IOException {
        server.coordinator.end().complete(null);
        assertThat(server.server.httpPort().routes()).hasSizeGreaterThan(50);
        for (Route route : server.server.httpPort().routes()) {
            for (HttpMethod method : ServerOperationsTest.methods(route)) {
                check(method, route.patternString().replaceAll(":\\w+", "x"));
            }
        }
    }

    private void check(HttpMethod method, String path) throws IOException {
        List<Row> rows = TABLE.stream().filter(row -> (method + " " + path).matches("(?i)" + row.endpoints())).toList();
        assertThat(rows).as("rows for %s %s", method, path).hasSize(1);
        int anonymous = (method + " " + path).matches(ServerOperationsTest.OPEN) ? 200 : 401;
        assertThat(access(send(method, path, null, ""))).as("%s without a token", path).isEqualTo(anonymous);
        assertThat(access(send(method, path, "unknown", ""))).as("%s with an unknown token", path).isEqualTo(anonymous);
        for (Role role : Role.values()) {
            for (boolean hasTenant : List.of(false, true)) {
                String token = (hasTenant ? "acme-" : "") + role.wireName();
                AggregatedHttpResponse response = send(method,
                        hasTenant ? path.replaceAll("(?<=transactions|topic)/x", "/acme:x") : path, token, "");
                assertThat(access(response)).as("%s %s as %s: %s", method, path, token, response.contentUtf8())
                        .isEqualTo(rows.getFirst().admits(role, hasTenant) ? 200 : 403);
            }
        }
    }

    @Test
    void noRoleReachesTheTransactionOfAnotherTenant() throws IOException {
        assertThat(send(HttpMethod.POST, "/api/v1/transactions", "service",
                "{\"gid\":\"zeta:1\",\"businessKey\":\"zeta:private\"}")
                .status().code()).isEqualTo(201);
        for (String line : FOREIGN_REQUESTS.lines().toList()) {
            String[] parts = (line + " ").split(" ", 3);
            for (Role role : Role.values()) {
                AggregatedHttpResponse response = send(HttpMethod.valueOf(parts[0]), parts[1],
                        "acme-" + role.wireName(), parts[2]);
                assertThat(response.headers() + " " + response.contentUtf8() + response.trailers())
                        .as("%s as %s", line, role)
                        .doesNotContain("zeta:private", "create_time", "invalid", "holdfast-transaction-bin");
            }
        }
        assertThat(server.coordinator.commands()).hasSize(1);
    }

    /** 401 or 403 for a denial, and 200 for any response of the endpoint itself. */
    private static int access(AggregatedHttpResponse response) {
        return switch (response.headers().get("grpc-status",
                response.trailers().get("grpc-status", response.status().codeAsText()))) {
            case "16", "401" -> 401;
            case "7", "403" -> 403;
            default -> 200;
        };
    }

    private AggregatedHttpResponse send(HttpMethod method, String path, @Nullable String token, String body)
            throws IOException {
        RequestHeadersBuilder headers = RequestHeaders.builder(method, path);
        if (token != null) {
            headers.set("authorization", "Bearer " + TestTokens.secret(token));
        }
        if (!path.startsWith("/holdfast.") && !path.startsWith("/dtmgimp.")) {
            return client.execute(headers.build(), body);
        }
        byte[] message = body.isEmpty() ? new byte[0] : protobuf(path, body);
        return client.execute(headers.set("content-type", "application/grpc").build(),
                ByteBuffer.allocate(5 + message.length).put((byte) 0).putInt(message.length).put(message).array());
    }

    private static byte[] protobuf(String path, String text) throws IOException {
        MethodDescriptor method = (path.startsWith("/dtm")
                ? DtmProto.getDescriptor()
                : BeginRequest.getDescriptor().getFile())
                .getServices().getFirst().findMethodByName(path.substring(path.lastIndexOf('/') + 1));
        DynamicMessage.Builder message = DynamicMessage.newBuilder(method.getInputType());
        TextFormat.merge(text, message);
        return message.build().toByteArray();
    }
}

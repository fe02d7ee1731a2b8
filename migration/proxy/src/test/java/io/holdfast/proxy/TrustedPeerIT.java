package io.holdfast.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.rpc.dtm.DtmProto;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Calls every endpoint of the proxy from a trusted network, without a token. */
@Tag("extended")
class TrustedPeerIT {

    private static final String ENDPOINTS = """
            /api/dtmsvr/ GET version newGid query
            /api/dtmsvr/ POST prepare submit abort registerBranch registerTccBranch registerXaBranch prepareWorkflow
            /api/dtmsvr/ NONE all scanKV queryKV subscribe unsubscribe topic/news topic/submit
            /api/dtmsvr/ NONE forceStop resetCronTime resetNextCronTime Subscribe unknown
            /api/ GET,POST,PUT,DELETE ping
            /api/ POST json-rpc
            /api/ NONE metrics v1/transactions v1/backups v1/migration/import
            /v1/ POST requests requests/g/told
            / GET health""";

    @Test
    void mayOnlyRunTransactions(@TempDir Path directory) throws Exception {
        try (TestProxy proxy = new TestProxy()) {
            proxy.listen = new RouteListenOptions();
            new CommandLine(CommandSpec.create()).addMixin("listen", proxy.listen).parseArgs("--trust", "127.0.0.0/8",
                    "--token-file",
                    Files.writeString(directory.resolve("token"), "0123456789abcdef").toString());
            proxy.start();

            ENDPOINTS.lines().map(line -> List.of(line.split(" ", -1)))
                    .forEach(row -> row.stream().skip(2).forEach(name -> {
                        for (String method : List.of("GET", "POST", "PUT", "DELETE")) {
                            assertThat(isAdmitted(proxy, request(method, row.getFirst() + name, "")))
                                    .as("%s %s", method, name).isEqualTo(row.get(1).contains(method));
                        }
                    }));
            assertThat(List.of("/health/live", "/health/ready"))
                    .allMatch(path -> isAdmitted(proxy, request("GET", path, "")));
            assertThat(DtmProto.getDescriptor().findServiceByName("Dtm").getMethods().stream()
                    .map(method -> method.getName())
                    .filter(name -> isAdmitted(proxy, GrpcFrames.request(name, new byte[0]))))
                    .containsExactlyInAnyOrder("NewGid", "Prepare", "Submit", "Abort", "RegisterBranch",
                            "PrepareWorkflow");
            assertThat(proxy.old.calls).extracting(Call::operation).doesNotContain(Operation.CHANGE_TOPIC,
                    Operation.COMMAND, Operation.OTHER);

            // JSON-RPC has one endpoint. Other methods go to the old engine's, which rejects them, and are not routed or replicated.
            proxy.fresh.calls.clear();
            for (String method : List.of("newGid", "prepare", "registerBranch", "submit", "abort", "all", "forceStop",
                    "subscribe")) {
                assertThat(isAdmitted(proxy, request("POST", Call.JSON_RPC,
                        "{'jsonrpc': '2.0', 'id': '1', 'method': '%s', 'params': {'gid': '%s', 'trans_type': 'tcc'}}"
                                .formatted(method, proxy.service))))
                        .isTrue();
            }
            assertThat(proxy.fresh.calls).extracting(Call::operation).containsExactly(Operation.PREPARE,
                    Operation.REGISTER_BRANCH, Operation.SUBMIT, Operation.ABORT);
        }
    }

    private static AggregatedHttpRequest request(String method, String path, String body) {
        return AggregatedHttpRequest.of(RequestHeaders.of(HttpMethod.valueOf(method), path),
                HttpData.ofUtf8(body.replace('\'', '"')));
    }

    private static boolean isAdmitted(TestProxy proxy, AggregatedHttpRequest request) {
        AggregatedHttpResponse response = proxy.send(request);
        return response.status().code() != 401 && !GrpcFrames.trailer(response, "grpc-status").equals("16");
    }
}

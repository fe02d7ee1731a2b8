package io.holdfast.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.BlockingWebClient;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.migration.web.ListenOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class RouteListenOptionsTest {

    @ParameterizedTest
    @CsvSource({"127.0.0.0/8,200", "10.0.0.0/8,401"})
    void trustedPeersReachOnlyTransactionEndpoints(String network, int expected, @TempDir Path directory)
            throws Exception {
        RouteListenOptions options = new RouteListenOptions();
        new CommandLine(CommandSpec.create()).addMixin("listen", options).parseArgs("--trust", network, "--token-file",
                Files.writeString(directory.resolve("token"), "0123456789abcdef").toString());
        ServerBuilder builder = Server.builder().serviceUnder("/", (context, request) -> HttpResponse.of(200));
        ListenOptions.Place place = options.place();
        place.bind(builder, 0);
        place.protect(builder);
        Server server = builder.build();
        server.start().join();
        try {
            BlockingWebClient client = BlockingWebClient.of("http://127.0.0.1:" + server.activeLocalPort());
            for (String path : List.of("/api/dtmsvr/submit", "/api/json-rpc", "/dtmgimp.Dtm/Submit", "/v1/requests",
                    "/v1/requests/a%2Fb/told")) {
                assertThat(client.post(path, "{}").status().code()).as(path).isEqualTo(expected);
            }
            for (String path : List.of("/api/dtmsvr/all", "/api/dtmsvr/forceStop", "/api/dtmsvr/subscribe",
                    "/api/dtmsvr/resetCronTime", "/api/v1/transactions", "/api/v1/backups/submit")) {
                assertThat(client.get(path).status().code()).as(path).isEqualTo(401);
                assertThat(client.post(path, "{}").status().code()).as(path).isEqualTo(401);
            }
            assertThat(client.execute(
                    RequestHeaders.of(HttpMethod.POST, "/dtmgimp.Dtm/DeleteTopic", "content-type", "application/grpc"))
                    .headers().get("grpc-status")).isEqualTo("16");
            assertThat(client.execute(
                    RequestHeaders.of(HttpMethod.POST, "/api/dtmsvr/prepareWorkflow", "authorization", "Bearer wrong"))
                    .contentUtf8()).contains("\"transaction\":\"a valid token is required");
        } finally {
            var unused = server.stop();
        }
    }
}

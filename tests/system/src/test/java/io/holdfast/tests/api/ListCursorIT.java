package io.holdfast.tests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.components.FreePort;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.ListRequest;
import io.holdfast.tests.process.ApiWire;
import io.holdfast.tests.process.ServerProcess;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** List cursors on all protocols of a real server. */
class ListCursorIT {

    private static final String LIST = "transactions?limit=1";

    @Test
    void issuedCursorSurvivesACrashAndOthersAreRejected(@TempDir Path directory) throws Exception {
        int port = FreePort.choose();
        try (ServerProcess server = ServerProcess.start(directory.resolve("data"), port)) {
            server.awaitListening();
            String cursor;
            try (ApiWire api = new ApiWire(server.url())) {
                api.post("transactions", "{\"gid\":\"first\"}");
                api.post("transactions", "{\"gid\":\"second\"}");
                cursor = api.get(LIST).json().path("nextCursor").asText();
            }
            server.sigkill();
            server.startAgain();
            server.awaitListening();
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
            try (ApiWire api = new ApiWire(server.url())) {
                assertThat(api.get(LIST + "&cursor=" + cursor).json().at("/transactions/0/gid").asText())
                        .isEqualTo("second");
                for (String unknown : List.of("nonsense", "99", "f99")) {
                    assertRejected(server.url(), api, channel, unknown);
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static void assertRejected(String url, ApiWire api, ManagedChannel channel, String cursor)
            throws Exception {
        assertThat(List.of(api.get(LIST + "&cursor=" + cursor),
                api.send(HttpRequest.newBuilder(URI.create(url + "/api/dtmsvr/all?position=" + cursor))),
                api.post("operator/retry",
                        "{\"dryRun\":true,\"filter\":{\"mode\":\"tcc\"},\"cursor\":\"" + cursor + "\"}")))
                .allSatisfy(response -> {
                    assertThat(response.status()).isEqualTo(400);
                    assertThat(response.json().path("message").asText()).contains(cursor);
                });
        assertThatThrownBy(
                () -> CoordinatorGrpc.newBlockingStub(channel).list(ListRequest.newBuilder().setCursor(cursor).build()))
                .hasMessageStartingWith("INVALID_ARGUMENT: field cursor");
    }
}

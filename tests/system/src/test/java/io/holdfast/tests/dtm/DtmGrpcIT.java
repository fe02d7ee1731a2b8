package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.components.FreePort;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * dtm's client for Go, unmodified, over gRPC with participants that speak gRPC, and over JSON-RPC. Each participant writes down what the
 * client's barrier reads from its calls.
 */
@Tag("nightly")
class DtmGrpcIT {

    private static final List<String> TCC_DONE = List.of("tcc01/try/First", "tcc02/try/Second", "tcc01/confirm/First",
            "tcc02/confirm/Second");
    private static final List<String> SAGA_DONE = List.of("saga01/action/First", "saga02/action/Second");
    private static final List<String> TCC_REFUSED = List.of("tcc01/try/First", "tcc02/try/Refused",
            "tcc01/cancel/First", "tcc02/cancel/Refused");
    private static final List<String> SAGA_REFUSED = List.of("saga01/action/First", "saga02/action/Refused",
            "saga02/compensate/Refused", "saga01/compensate/First");

    /** What the client reports of a transaction. */
    private record Line(String kind, String gid, String end, List<String> calls) {
        static Line parse(String text) {
            String[] words = text.split(" ");
            return new Line(words[0], words[1], words[2], Arrays.asList(words).subList(3, words.length));
        }
    }

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    @Test
    void everyTransactionEndsAsTheClientSays() throws Exception {
        ClientProgram client = new ClientProgram(place);
        client.buildGo("grpc", "caller");
        try (ServerProcess server = ServerProcess.start(place.resolve("data"), FreePort.choose());
                DtmWire dtm = new DtmWire(server.url())) {
            server.awaitListening();

            List<Line> lines = client.run(new ProcessBuilder("./grpc", URI.create(server.url()).getAuthority()))
                    .stream().filter(line -> !isLog(line)).map(Line::parse).toList();

            assertThat(lines).extracting(Line::kind).containsExactly("tcc", "saga", "tcc", "saga", "tcc", "saga",
                    "tcc", "saga", "msg", "msg");
            for (int over = 0; over < 4; over += 2) {
                String protocol = over == 0 ? "grpc" : "json-rpc";
                ended(dtm, lines.get(over), "done", "succeed", protocol, TCC_DONE);
                ended(dtm, lines.get(over + 1), "done", "succeed", protocol, SAGA_DONE);
                ended(dtm, lines.get(over + 4), "refused", "failed", protocol, TCC_REFUSED);
                ended(dtm, lines.get(over + 5), "refused", "failed", protocol, SAGA_REFUSED);
            }
            ended(dtm, lines.get(8), "done", "succeed", "grpc", List.of("msg01/action/First", "msg02/action/Second"));
            ended(dtm, lines.get(9), "done", "succeed", "grpc", List.of("msg00/msg/Asked", "msg01/action/First"));
        }
    }

    /** The client's library logs to the standard output, in JSON. */
    private static boolean isLog(String line) {
        return line.startsWith("{");
    }

    private static void ended(DtmWire dtm, Line line, String end, String status, String protocol, List<String> calls)
            throws Exception {
        assertThat(line.end()).as("%s", line).isEqualTo(end);
        assertThat(line.calls()).as("%s", line).containsExactlyInAnyOrderElementsOf(calls);
        Eventually.holds(line + " is " + status, Duration.ofSeconds(20),
                () -> dtm.status(line.gid()).equals(status));
        JsonNode transaction = dtm.query(line.gid()).path("transaction");
        assertThat(transaction.path("protocol").asText()).as("%s", line).isEqualTo(protocol);
    }
}

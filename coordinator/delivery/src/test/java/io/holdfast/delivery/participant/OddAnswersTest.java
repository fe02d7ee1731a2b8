package io.holdfast.delivery.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.admission.address.ParticipantUrl;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Payload;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What servers, gateways and frameworks do to an answer, and what is an answer all the same. */
class OddAnswersTest {

    private static final int LARGE_BYTES = 1 << 20;

    private final AddressGuard guard = new AddressGuard(AllowList.parse(AllowList.LOOPBACK), NameResolver.SYSTEM);
    private final HttpParticipants participants = new HttpParticipants(guard, new SimpleMeterRegistry());

    @AfterEach
    void stop() {
        participants.close();
        guard.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1 200\r\ncontent-length: 2\r\n\r\n{}",
            "HTTP/1.1 200 \r\ncontent-length: 2\r\n\r\n{}",
            "HTTP/1.1 103 Early Hints\r\nlink: </a>\r\n\r\nHTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}",
            "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}",
            "HTTP/1.1 200 OK\r\nServer : old\r\nx-empty:\r\ncontent-length: 2\r\n\r\n{}",
            "HTTP/1.1 200 OK\r\nx-name: caf\u00e9\r\ncontent-length: 2\r\n\r\n{}",
            "HTTP/1.1 200 OK\r\ncontent-type: nonsense;;=\r\ncontent-length: 2\r\n\r\n{}",
            "HTTP/1.1 200 OK\r\ntransfer-encoding: Chunked\r\n\r\n2;ext=1\r\n{}\r\n0\r\ntrailer: x\r\n\r\n"})
    void anAnswerWithOddHeadersIsOne(String answer) throws Exception {
        try (RawParticipant participant = RawParticipant.answering(answer)) {
            for (int i = 0; i < 2; i++) {
                assertThat(call(participant.url(), 0)).isEqualTo(new Result.Success(false));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.0 200 OK\r\n\r\n{}", "HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n{}",
            "HTTP/1.0 200 OK\r\ncontent-length: 2\r\n\r\n{}"})
    void anAnswerThatEndsWithItsConnectionIsOneAtOnce(String answer) throws Exception {
        try (RawParticipant participant = new RawParticipant(connection -> {
            RawParticipant.write(connection, answer);
            connection.close();
        })) {
            long start = System.nanoTime();
            for (int i = 0; i < 5; i++) {
                assertThat(call(participant.url(), 0)).isEqualTo(new Result.Success(false));
            }
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(3));
        }
    }

    /** As proxies and frameworks do that refuse by the headers alone. */
    @Test
    void anAnswerThatComesBeforeTheWholeRequestIsReadCounts() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 9, InetAddress.ofLiteral("127.0.0.1"))) {
            CompletableFuture<Result> result = start("http://127.0.0.1:" + listener.getLocalPort(), LARGE_BYTES);
            try (Socket connection = listener.accept()) {
                connection.getInputStream().readNBytes(100);
                RawParticipant.write(connection,
                        "HTTP/1.1 409 Conflict\r\nconnection: close\r\ncontent-length: 2\r\n\r\nno");
                connection.shutdownOutput();
                assertThat(result.get(20, TimeUnit.SECONDS)).isEqualTo(new Result.Failure("status 409: no"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"http://shop.example/x, shop.example", "https://shop.example:443/, shop.example",
            "https://shop.example:80/, shop.example:80", "http://[::1]:81/, [0:0:0:0:0:0:0:1]:81"})
    void theUsualPortIsNotNamedInTheHostHeader(String url, String authority) throws Exception {
        assertThat(ParticipantUrl.parse(url).authority()).isEqualTo(authority);
    }

    private Result call(String url, int bytes) throws Exception {
        return start(url, bytes).get(20, TimeUnit.SECONDS);
    }

    private CompletableFuture<Result> start(String url, int bytes) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        participants.call(new Call("g1", Mode.SAGA, "01", Operation.ACTION, url,
                Payload.of("x".repeat(bytes).getBytes(StandardCharsets.UTF_8)), List.of(), 5_000, "", "native-http",
                "1.1"),
                result::complete);
        return result;
    }
}

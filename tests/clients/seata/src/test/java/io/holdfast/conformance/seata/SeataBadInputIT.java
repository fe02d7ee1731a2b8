package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Bad input affects only its own connection. Scenario 24. */
@Tag("nightly")
class SeataBadInputIT {

    private final Deployment deployment = Deployment.on(Dialect.MARIADB);
    private final Application shop = deployment.shop();
    private final Server server = deployment.server;
    private final Order order = deployment.orders.newOrder();
    private final String bystander = shop.begin(order.action("stock"));

    SeataBadInputIT() throws Exception {
    }

    @AfterEach
    void otherClientsAreUnharmed() throws Exception {
        assertThat(shop.commit(bystander)).isEqualTo("Committed");
        assertThat(order.effects()).containsExactly("try stock", "confirm stock");
    }

    static Stream<Named<byte[]>> fatalInput() {
        byte[] garbage = new byte[4_096];
        new Random(1).nextBytes(garbage);
        return Stream.of(Named.of("garbage of seed 1", garbage),
                Named.of("HTTP", "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII)),
                Named.of("9 MiB", RawClient.frame(RawClient.REQUEST, 1, new byte[9 << 20])),
                Named.of("negative length", RawClient.header(RawClient.REQUEST, 1, -1)),
                Named.of("truncated body", RawClient.frame(RawClient.REQUEST, 1, Arrays.copyOf(Requests.begin(), 9))));
    }

    @ParameterizedTest
    @MethodSource("fatalInput")
    void malformedInputClosesItsConnection(byte[] input) throws Exception {
        try (RawClient client = new RawClient(server)) {
            client.assertClosedBy(input);
        }
    }

    @Test
    void otherSerializerIsLoggedOnceWithTheSettingToChange() throws Exception {
        byte[] kryo = RawClient.frame(RawClient.REQUEST, 1, Requests.begin());
        kryo[10] = 4;
        for (int i = 0; i < 2; i++) {
            try (RawClient client = new RawClient(server)) {
                client.assertClosedBy(kryo);
            }
        }

        eventually(() -> assertThat(server.output()).containsOnlyOnce("transport.serialization=seata"));
    }

    @Test
    void halfAFrameWaitsForItsRest() throws Exception {
        byte[] frame = RawClient.frame(RawClient.REQUEST, 7, Requests.begin());
        try (RawClient slow = RawClient.java(server, "slow"); RawClient other = new RawClient(server)) {
            for (byte each : frame) {
                slow.write(each);
                assertThat(other.call(Requests.status(bystander)).status()).isEqualTo(Received.BEGIN);
            }

            assertThat(slow.response(7).xid()).startsWith("127.0.0.1:" + server.seataPort() + ":");
        }
    }

    @Test
    void unknownMessageTypeIsIgnored() throws Exception {
        try (RawClient client = RawClient.java(server, "future")) {
            client.send(Requests.body(999, "unknown"));
            client.write(RawClient.frame(RawClient.PING, 77, new byte[0]));

            assertThat(client.read()).extracting(Received::kind, Received::id).containsExactly(4, 77);
        }
    }

    // Weakness 1
    @Test
    void responseWithoutABodyDoesNotSwallowLaterFrames() throws Exception {
        try (RawClient client = RawClient.java(server, "thrower").offer("broken")) {
            String xid = client.begin(Requests.TCC, "broken", "");
            int commit = client.send(Requests.commit(xid));

            client.write(RawClient.header(RawClient.RESPONSE, client.nextCall().frameId(), 876_000_000));

            assertThat(client.call(Requests.status(bystander)).status()).isEqualTo(Received.BEGIN);
            client.complete(client.nextCall());
            assertThat(client.response(commit).status()).isEqualTo(Received.COMMITTED);
        }
    }
}

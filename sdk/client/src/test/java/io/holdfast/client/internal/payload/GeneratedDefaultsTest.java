package io.holdfast.client.internal.payload;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GeneratedDefaultsTest {

    public static class Hold {
        public long amount;
        public UUID reference = UUID.randomUUID();
        public Instant createdAt = Instant.now();
        public String currency = "EUR";
    }

    record Basket(List<Hold> holds) {}

    private static void readForTry(String json) {
        byte[] payload = json.getBytes(StandardCharsets.UTF_8);
        Payloads.requireRepeatable(payload, Payloads.type(Basket.class),
                Payloads.read(payload, Payloads.type(Basket.class)));
    }

    @Test
    void aGeneratedIdIsRefused() {
        assertThatThrownBy(() -> readForTry("{\"holds\":[{\"amount\":1}]}"))
                .hasMessageContaining("lacks the field reference");
    }

    @Test
    void constantsAndTheCurrentTimeAreAccepted() {
        assertThatCode(() -> readForTry("{\"holds\":[{\"amount\":1,\"reference\":\"" + new UUID(1, 2) + "\"}]}"))
                .doesNotThrowAnyException();
    }
}

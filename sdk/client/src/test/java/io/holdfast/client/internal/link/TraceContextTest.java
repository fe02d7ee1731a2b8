package io.holdfast.client.internal.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceContextTest {

    @ParameterizedTest
    @ValueSource(strings = {"00", "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-0\n"})
    void malformedValuesAreDropped(String traceparent) {
        assertThat(new TraceContext(traceparent, "a=b", "a=\r\n", "café")).isEqualTo(TraceContext.NONE);
    }

    @Test
    void oversizedBaggageKeepsTheCorrelationIdAndWholeMembers() {
        String baggage = "a=b,large=" + "x".repeat(TraceContext.MAX_BAGGAGE_CHARS - 10);
        assertThat(new TraceContext("", "", baggage, "").correlated("g 1").baggage())
                .isEqualTo("txn.correlation_id=g%201,a=b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "%", "%zz", "a%0Ab"})
    void invalidCorrelationIdIsIgnored(String value) {
        assertThat(BaggageHeader.correlationId("txn.correlation_id=" + value, "g")).isEqualTo("g");
    }
}

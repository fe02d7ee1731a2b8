package io.holdfast.delivery.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Attributes.Header;
import io.holdfast.runtime.call.Baggage;
import io.holdfast.runtime.call.TraceContext;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceContextTest {

    private static TraceContext withBaggage(String baggage) {
        return new TraceContext("", "", baggage, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"trip-1", "a b+c,d;e=f%", "shop:\u00e4"})
    void everyGidSurvivesEncoding(String gid) {
        assertThat(Baggage.correlationId(Baggage.correlated("a=1", gid), "")).isEqualTo(gid);
    }

    @Test
    void theOutermostGidTakesPrecedenceOverTheParent() {
        assertThat(withBaggage("txn.correlation_id = outer;p, a=1").nestedIn("parent").addedTo(List.of()))
                .containsExactly(new Header("baggage", "a=1,txn.correlation_id=outer"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"garbage", "=1", "b=\u00e4", "b=1\r\nhost: x", "txn.correlation_id=%zz",
            "txn.correlation_id=%0a", "b=1 2", "b=1;p\r\nhost: x"})
    void malformedMembersAreDropped(String member) {
        assertThat(withBaggage("a=1," + member).addedTo(List.of())).containsExactly(new Header("baggage", "a=1"));
    }

    @Test
    void oversizedValuesAreDroppedButTheCorrelationIdIsKept() {
        assertThat(new TraceContext("", "", "a=" + "1".repeat(3_000) + ",txn.correlation_id=g", "x".repeat(129))
                .addedTo(List.of())).containsExactly(new Header("baggage", "txn.correlation_id=g"));
    }

    @Test
    void explicitHeadersTakePrecedence() {
        Header id = new Header("X-Trace-ID", "mine");

        assertThat(new TraceContext("", "", "a=1,txn.correlation_id=g", "other")
                .addedTo(List.of(id, new Header("Baggage", "b=2"))))
                .containsExactly(id, new Header("baggage", "b=2,txn.correlation_id=g"));
    }

    @Test
    void theParentIsKeptBesideTheClientsOwnBaggageAndLargeHeaders() {
        for (Header own : List.of(new Header("baggage", "team=a"), new Header("x-jwt", "a".repeat(9_000)))) {
            assertThat(Baggage.parentId(TraceContext.header(
                    withBaggage("txn.correlation_id=outer,txn.parent_id=acme%3A1").addedTo(List.of(own)), "baggage")))
                    .isEqualTo("acme:1");
        }
    }

    @Test
    void theIdsAreAmongTheSixtyFourMembersThatEveryPropagatorKeeps() {
        String many = IntStream.range(0, 2_000).mapToObj(n -> "k" + n + "=1,").collect(Collectors.joining());

        assertThat(TraceContext.header(
                withBaggage(many + "txn.correlation_id=outer,txn.parent_id=inner").addedTo(List.of()), "baggage")
                .split(",", -1)).hasSize(64).endsWith("txn.correlation_id=outer", "txn.parent_id=inner");
    }
}

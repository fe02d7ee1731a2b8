package io.holdfast.router.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import org.junit.jupiter.api.Test;

class SpansTest {

    @Test
    void baggageHasTheOutermostGidAndTheMembersOfTheCaller() throws Exception {
        Span caller = Span.wrap(
                SpanContext.create("a".repeat(32), "b".repeat(16), TraceFlags.getDefault(), TraceState.getDefault()));
        Baggage baggage = Context.root().with(caller).with(Baggage.builder().put("user", "1").build())
                .wrap(() -> Spans.around(Mode.SAGA, "outer", () -> Spans.around(Mode.TCC, "inner", Baggage::current)))
                .call();

        assertThat(baggage.getEntryValue("txn.correlation_id")).isEqualTo("outer");
        assertThat(baggage.getEntryValue("user")).isEqualTo("1");
    }

    @Test
    void setsNoBaggageWithoutATrace() throws Exception {
        assertThat(Spans.around(Mode.SAGA, "g", Baggage::current).isEmpty()).isTrue();
    }
}

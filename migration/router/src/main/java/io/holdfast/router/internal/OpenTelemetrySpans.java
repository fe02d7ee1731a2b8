package io.holdfast.router.internal;

import io.holdfast.api.Mode;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.baggage.Baggage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.util.Locale;
import java.util.concurrent.Callable;

/** Loaded only where the application has OpenTelemetry. */
final class OpenTelemetrySpans {

    private static final String CORRELATION_ID = "txn.correlation_id";

    private OpenTelemetrySpans() {
    }

    static <T> T around(Mode mode, String gid, Callable<T> flow) throws Exception {
        Baggage baggage = Baggage.current();
        String inherited = baggage.getEntryValue(CORRELATION_ID);
        Span span = GlobalOpenTelemetry.getTracer("io.holdfast.router").spanBuilder("place")
                .setAttribute("txn.type", mode.name().toLowerCase(Locale.ROOT)).setAttribute("txn.id", gid)
                .setAttribute("txn.phase", mode == Mode.TCC ? "try" : "action")
                .setAttribute(CORRELATION_ID, inherited == null ? gid : inherited).startSpan();
        Context context = Context.current().with(span);
        if (inherited == null && span.getSpanContext().isValid()) {
            context = context.with(baggage.toBuilder().put(CORRELATION_ID, gid).build());
        }
        Scope scope = context.makeCurrent();
        try {
            return flow.call();
        } catch (Exception e) {
            span.recordException(e);
            span.setStatus(StatusCode.ERROR);
            throw e;
        } finally {
            scope.close();
            span.end();
        }
    }
}

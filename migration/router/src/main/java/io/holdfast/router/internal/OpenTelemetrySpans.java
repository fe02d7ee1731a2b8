package io.holdfast.router.internal;

import io.holdfast.api.Mode;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import java.util.Locale;
import java.util.concurrent.Callable;

/** Loaded only where the application has OpenTelemetry. */
final class OpenTelemetrySpans {

    private OpenTelemetrySpans() {
    }

    static <T> T around(Mode mode, String gid, Callable<T> flow) throws Exception {
        Span span = GlobalOpenTelemetry.getTracer("io.holdfast.router").spanBuilder("place")
                .setAttribute("txn.type", mode.name().toLowerCase(Locale.ROOT)).setAttribute("txn.id", gid)
                .setAttribute("txn.phase", mode == Mode.TCC ? "try" : "action")
                .setAttribute("txn.correlation_id", gid).startSpan();
        Scope scope = span.makeCurrent();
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

package io.holdfast.runtime.trace;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.runtime.call.Baggage;
import io.holdfast.runtime.call.TraceContext;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import java.util.ArrayList;
import java.util.List;

/** The span of one attempt to call a participant. */
public final class CallSpan {

    private static final String RESULT = "txn.result";

    private final Span span;
    private final Call call;

    CallSpan(Spans spans, Call call, String phase, Transaction transaction, TraceContext caller) {
        BranchAddress address = BranchAddress.tryParse(call.url());
        String name = phase + " " + (address == null ? call.branchId() : address.name());
        this.span = spans.start(spans.builder(name, SpanKind.CLIENT), caller, transaction);
        this.call = call;
        Spans.describe(span, phase, transaction);
        span.setAttribute("txn.branch_id", call.branchId());
    }

    /** Returns the call with the context of this span. */
    public Call tracedCall() {
        List<Header> headers = new ArrayList<>(call.headers());
        TraceContext.set(headers, Baggage.HEADER, Baggage.of(call));
        if (!call.traceparent().contains(span.getSpanContext().getTraceId())) {
            headers.removeIf(header -> header.name().equalsIgnoreCase(TraceContext.TRACESTATE));
        }
        return new Call(call.gid(), call.mode(), call.branchId(), call.operation(), call.url(), call.body(), headers,
                call.timeoutMillis(), Spans.traceparent(span), call.wire(), call.epoch(), call.mayBeRepetition());
    }

    /** Ends the span. A rejection is an error only for operations that must not be rejected. */
    public void end(Result result) {
        switch (result) {
            case Result.Success _ -> span.setAttribute(RESULT, "success");
            case Result.Ongoing _ -> span.setAttribute(RESULT, "ongoing");
            case Result.Failure _ when call.operation() == Operation.TRY || call.operation() == Operation.ACTION ->
                span.setAttribute(RESULT, "failure");
            case Result.Failure _ -> Spans.fail(span.setAttribute(RESULT, "unknown"), Trouble.UNEXPECTED_ANSWER);
            case Result.Unknown unknown -> Spans.fail(span.setAttribute(RESULT, "unknown"), unknown.trouble());
            case Result.HandedBack _ -> {
                // Nothing was sent. A span that never ends is not exported.
                return;
            }
        }
        span.end();
    }
}

package io.holdfast.ingress.grpc;

import io.holdfast.engine.operations.Bounds;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.runtime.call.TraceContext;

/** Reads the trace fields of requests. */
final class GrpcTrace {

    private GrpcTrace() {
    }

    static TraceContext of(BeginRequest request, TraceContext metadata) {
        String parent = request.getParentGid();
        if (!parent.isEmpty()) {
            Bounds.knownGid("parent_gid", parent);
        }
        return new TraceContext(request.getTraceparent(), request.getTracestate(), request.getBaggage(),
                request.getXTraceId()).or(metadata).nestedIn(parent);
    }

    static TraceContext ofDecision(String traceparent, String tracestate, TraceContext metadata) {
        return traceparent.isEmpty()
                ? metadata
                : new TraceContext(traceparent, tracestate, "", "").or(metadata);
    }

    static TraceContext of(TryRequest request, TraceContext metadata) {
        return new TraceContext(request.getTraceparent(), request.getTracestate(), request.getBaggage(),
                request.getXTraceId()).or(metadata);
    }
}

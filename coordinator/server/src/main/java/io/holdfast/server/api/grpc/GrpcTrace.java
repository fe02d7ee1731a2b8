package io.holdfast.server.api.grpc;

import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.core.Attributes.Header;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.server.participant.Traceparent;
import io.holdfast.server.participant.Tracestate;
import java.util.List;

/** The trace context of a call, from its metadata. */
final class GrpcTrace {

    private GrpcTrace() {
    }

    static String of(ServiceRequestContext context) {
        RequestHeaders headers = context.request().headers();
        return Traceparent.of(headers.get(Traceparent.HEADER), headers.get(Traceparent.TRACE_ID_HEADER)).header();
    }

    /** Adds the trace state of the call to the headers of the request, unless the request names its own trace. */
    static BeginRequest withState(BeginRequest request, ServiceRequestContext context) {
        List<Header> state = request.getTraceparent().isEmpty() && !request.containsHeaders(Tracestate.HEADER)
                ? Tracestate.addedTo(List.of(), context.request().headers())
                : List.of();
        return state.isEmpty()
                ? request
                : request.toBuilder().putHeaders(Tracestate.HEADER, state.getFirst().value()).build();
    }
}

package io.holdfast.spring.internal.web;

import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.client.internal.trace.TraceScope;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;

/** Passes the trace headers of a request, including {@code X-Trace-ID}, to the transactions that its thread begins. */
public final class TraceHeaders implements Filter {

    /** Allocates nothing for a request without trace headers. */
    static TraceContext of(HttpServletRequest request) {
        boolean isUntraced = request.getHeader(TraceContext.TRACEPARENT) == null
                && request.getHeader("baggage") == null && request.getHeader("x-trace-id") == null;
        return isUntraced ? TraceContext.NONE : TraceContext.of(request::getHeader);
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        TraceContext received = request instanceof HttpServletRequest http ? of(http) : TraceContext.NONE;
        if (received.isEmpty()) {
            chain.doFilter(request, response);
            return;
        }
        TraceScope scope = TraceScope.receive(received);
        try (scope) {
            chain.doFilter(request, response);
        }
    }
}

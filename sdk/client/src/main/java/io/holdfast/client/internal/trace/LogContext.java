package io.holdfast.client.internal.trace;

import io.holdfast.client.internal.link.TraceContext;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * Keeps the gid and trace id in the MDC until it is closed. Log statements inside must not add the key {@code gid} themselves, because
 * structured encoders reject duplicate names. For one thread.
 */
public final class LogContext {

    private static final String GID = "gid";
    private static final String TRACE_ID = "traceId";
    private static final String X_TRACE_ID = "X-Trace-ID";
    /** Those that every operation gets. */
    public static final Set<String> KEYS = Set.of(GID, TRACE_ID, X_TRACE_ID);

    private final @Nullable String previousGid = MDC.get(GID);
    private final boolean ownsTraceId;
    private final boolean ownsXTraceId;

    /** Trace ids that the application or its tracing library has set take precedence. */
    public LogContext(String gid, TraceContext trace) {
        if (!gid.isEmpty()) {
            MDC.put(GID, gid);
        }
        ownsTraceId = putIfAbsent(TRACE_ID, trace.traceId());
        ownsXTraceId = putIfAbsent(X_TRACE_ID, trace.xTraceId());
    }

    static String xTraceId(String fallback) {
        return Objects.requireNonNullElse(MDC.get(X_TRACE_ID), fallback);
    }

    private static boolean putIfAbsent(String key, String value) {
        if (value.isEmpty() || MDC.get(key) != null) {
            return false;
        }
        MDC.put(key, value);
        return true;
    }

    public void close() {
        if (previousGid == null) {
            MDC.remove(GID);
        } else {
            MDC.put(GID, previousGid);
        }
        if (ownsTraceId) {
            MDC.remove(TRACE_ID);
        }
        if (ownsXTraceId) {
            MDC.remove(X_TRACE_ID);
        }
    }
}

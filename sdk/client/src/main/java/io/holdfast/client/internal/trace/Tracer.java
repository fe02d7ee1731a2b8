package io.holdfast.client.internal.trace;

import io.holdfast.client.internal.link.TraceContext;
import org.jspecify.annotations.Nullable;

/** Connects the client to a tracing library. The client logs and ignores whatever an implementation throws. Thread-safe. */
public interface Tracer {

    /** If false, the client calls no other method and only forwards the trace headers that it receives. */
    default boolean isEnabled() {
        return true;
    }

    /** The span and baggage that are current on this thread, in W3C format; {@link TraceContext#NONE} if there are none. */
    TraceContext current();

    /** Starts a span, and makes it current on this thread together with the baggage member {@code txn.correlation_id}. */
    Span open(SpanInfo info);

    /** Closed exactly once, on the thread that opened it, in reverse order of opening. */
    interface Span {

        /** @param error null unless the work failed or its result is unknown. A rejection, cancellation or wait is not an error */
        void close(@Nullable Throwable error);
    }
}

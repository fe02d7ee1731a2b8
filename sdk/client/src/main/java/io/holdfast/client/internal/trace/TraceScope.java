package io.holdfast.client.internal.trace;

import io.holdfast.api.OngoingException;
import io.holdfast.api.RejectedException;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.TraceContext;
import org.jspecify.annotations.Nullable;

/** Binds a location, its logging context and its span, if any, to the current thread until it is closed. For one thread. */
public final class TraceScope implements AutoCloseable {

    private static final ThreadLocal<@Nullable TraceLocation> CURRENT = new ThreadLocal<>();

    private final @Nullable TraceLocation previous = CURRENT.get();
    private final TraceLocation location;
    private final Tracer.@Nullable Span span;
    private final LogContext logging;
    private @Nullable Throwable error;

    TraceScope(TraceLocation location, Tracer.@Nullable Span span) {
        this.location = location;
        this.span = span;
        this.logging = new LogContext(location.gid(), location.context());
        CURRENT.set(location);
    }

    /** Makes the transactions of this thread forward the headers of an incoming request. The tracer's current span takes precedence. */
    public static TraceScope receive(TraceContext headers) {
        return new TraceScope(new TraceLocation("", "", "", headers), null);
    }

    /** Makes the transactions of this thread children of the one at a location. */
    public static TraceScope resume(TraceLocation location) {
        return new TraceScope(location, null);
    }

    /** The location of this thread. */
    public static TraceLocation current() {
        TraceLocation current = CURRENT.get();
        return current == null ? TraceLocation.NONE : current;
    }

    public TraceLocation location() {
        return location;
    }

    /** Marks the span as failed, unless the exception is a rejection or a wait. */
    public void threw(Throwable thrown) {
        if (!(thrown instanceof RejectedException || thrown instanceof OngoingException)) {
            error = thrown;
        }
    }

    /** Marks the span as failed if the answer leaves the result unknown. Returns the answer. */
    public Answer answered(Answer answer) {
        if (answer instanceof Answer.Failed failed && !failed.isRefused()) {
            failed(failed.why());
        }
        return answer;
    }

    public void failed(String reason) {
        if (span != null && error == null) {
            error = new IllegalStateException(reason);
        }
    }

    @Override
    public void close() {
        CURRENT.set(previous);
        logging.close();
        if (span != null) {
            span.close(error);
        }
    }
}

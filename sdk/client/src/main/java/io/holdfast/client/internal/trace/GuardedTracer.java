package io.holdfast.client.internal.trace;

import io.holdfast.client.internal.link.TraceContext;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Keeps the failures of a tracer from affecting transactions. That includes errors, which mismatched library versions cause. */
final class GuardedTracer implements Tracer {

    private static final Logger LOG = LoggerFactory.getLogger(GuardedTracer.class);

    private final Tracer delegate;
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    GuardedTracer(Tracer delegate) {
        this.delegate = delegate;
    }

    @Override
    public boolean isEnabled() {
        try {
            return delegate.isEnabled();
        } catch (Throwable e) {
            report(e);
            return false;
        }
    }

    @Override
    public TraceContext current() {
        try {
            return Objects.requireNonNull(delegate.current());
        } catch (Throwable e) {
            report(e);
            return TraceContext.NONE;
        }
    }

    @Override
    public Span open(SpanInfo info) {
        Span span;
        try {
            span = delegate.open(info);
        } catch (Throwable e) {
            report(e);
            return error -> {
            };
        }
        return error -> {
            try {
                span.close(error);
            } catch (Throwable e) {
                report(e);
            }
        };
    }

    private void report(Throwable failure) {
        LOG.atLevel(hasFailed.getAndSet(true) ? Level.DEBUG : Level.WARN).setCause(failure)
                .log("The tracer failed, so traces may be incomplete. Further failures are logged at DEBUG level");
    }
}

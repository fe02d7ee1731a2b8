package io.holdfast.runtime.trace;

import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.internal.FailedExportException.HttpExportException;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the result of every sampled span. The SDK reports an overflow of its queue only through OpenTelemetry metrics, which are off, so
 * the same limit is applied in front of that queue. Thread-safe.
 */
final class ExportAccounting {

    private static final Logger LOG = LoggerFactory.getLogger(ExportAccounting.class);
    /** It quotes the collector's responses and rejected headers, which can contain the credential. The field keeps its level alive. */
    private static final java.util.logging.Logger EXPORTER_LOG = java.util.logging.Logger
            .getLogger("io.opentelemetry.exporter");

    private final SpanCounters counters;
    private final AtomicReference<String> lastFailure = new AtomicReference<>("");
    private final AtomicInteger queued = new AtomicInteger();

    ExportAccounting(SpanCounters counters) {
        this.counters = counters;
        EXPORTER_LOG.setLevel(Level.OFF);
    }

    SpanProcessor limiting(SpanProcessor queue, int capacity) {
        return new SpanProcessor() {
            @Override
            public void onStart(Context parent, ReadWriteSpan span) {
                queue.onStart(parent, span);
            }

            @Override
            public boolean isStartRequired() {
                return queue.isStartRequired();
            }

            @Override
            public void onEnd(ReadableSpan span) {
                if (!span.getSpanContext().isSampled()) {
                    return;
                }
                if (queued.incrementAndGet() > capacity) {
                    queued.decrementAndGet();
                    counters.dropped().increment();
                } else {
                    queue.onEnd(span);
                }
            }

            @Override
            public boolean isEndRequired() {
                return true;
            }

            @Override
            public CompletableResultCode forceFlush() {
                return queue.forceFlush();
            }

            @Override
            public CompletableResultCode shutdown() {
                return queue.shutdown();
            }
        };
    }

    SpanExporter counting(SpanExporter exporter) {
        return new SpanExporter() {
            @Override
            public CompletableResultCode export(Collection<SpanData> batch) {
                int size = batch.size();
                queued.addAndGet(-size);
                CompletableResultCode result = exporter.export(batch);
                return result.whenComplete(() -> {
                    report(result.isSuccess() ? "" : describe(result.getFailureThrowable()));
                    (result.isSuccess() ? counters.exported() : counters.failed()).increment(size);
                });
            }

            @Override
            public CompletableResultCode flush() {
                return exporter.flush();
            }

            @Override
            public CompletableResultCode shutdown() {
                return exporter.shutdown();
            }
        };
    }

    /** @param failure empty for a success */
    private void report(String failure) {
        if (lastFailure.getAndSet(failure).equals(failure)) {
            return;
        }
        if (failure.isEmpty()) {
            LOG.info("the collector accepts spans again");
        } else {
            LOG.atWarn().addKeyValue("why", failure).log("cannot export spans to the collector");
        }
    }

    private static String describe(@Nullable Throwable failure) {
        if (failure instanceof HttpExportException refused && refused.getResponse() != null) {
            return "HTTP status " + refused.getResponse().getStatusCode();
        }
        Throwable cause = failure == null ? null : failure.getCause();
        return cause == null ? "no response" : cause.getClass().getSimpleName();
    }
}

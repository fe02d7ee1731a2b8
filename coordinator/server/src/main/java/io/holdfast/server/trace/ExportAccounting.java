package io.holdfast.server.trace;

import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the result of every sampled span. The SDK reports an overflow of its queue only through OpenTelemetry metrics, which are off, so
 * the same limit is applied in front of that queue. Thread-safe.
 */
final class ExportAccounting {

    private final SpanCounters counters;
    private final AtomicInteger queued = new AtomicInteger();

    ExportAccounting(SpanCounters counters) {
        this.counters = counters;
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
                return result.whenComplete(
                        () -> (result.isSuccess() ? counters.exported() : counters.failed()).increment(size));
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
}

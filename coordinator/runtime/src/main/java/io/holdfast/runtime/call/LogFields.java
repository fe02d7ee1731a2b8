package io.holdfast.runtime.call;

import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants.Call;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Adds {@code gid}, {@code traceId} and {@code correlationId} to a log line. The threads of the server interleave many transactions, so the
 * ids belong to the event instead of the thread's MDC.
 */
public final class LogFields {

    private LogFields() {
    }

    public static LoggingEventBuilder about(Transaction transaction, LoggingEventBuilder line) {
        TraceContext trace = TraceContext.of(transaction.terms().attributes());
        return add(line, transaction.gid(), trace.traceparent(), trace.baggage());
    }

    public static LoggingEventBuilder about(Call call, LoggingEventBuilder line) {
        return add(line, call.gid(), call.traceparent(), Baggage.of(call));
    }

    private static LoggingEventBuilder add(LoggingEventBuilder line, String gid, String traceparent, String baggage) {
        LoggingEventBuilder identified = line.addKeyValue("gid", gid).addKeyValue("correlationId",
                Baggage.correlationId(baggage, gid));
        Traceparent trace = Traceparent.parse(traceparent);
        return trace == null ? identified : identified.addKeyValue("traceId", trace.traceId());
    }
}

package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponseWriter;
import io.holdfast.admin.json.ApiJson;
import io.netty.util.concurrent.EventExecutor;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes server-sent events, one at a time, so that a slow client costs the memory of one event. Owned by an event loop. */
final class EventWriter {

    /** Keeps proxies from closing the connection as idle. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(10);
    /** Long enough to be rare, short enough to remove streams that their clients have abandoned. */
    private static final Duration LIFETIME = Duration.ofMinutes(10);
    private static final long RETRY_MILLIS = 1_000;

    private final HttpResponseWriter to;
    private final EventExecutor loop;
    private final String advice;
    private final Runnable onWritable;
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
    private boolean writable;

    /** @param advice tells the reader what to do if the stream is broken off */
    EventWriter(HttpResponseWriter to, EventExecutor loop, String advice, Runnable onWritable) {
        this.to = to;
        this.loop = loop;
        this.advice = advice;
        this.onWritable = onWritable;
    }

    /** Called after the headers have been written. */
    void start() {
        writable = true;
        repeat(HEARTBEAT, this::heartbeat);
        repeat(LIFETIME, () -> breakOff("after " + LIFETIME.toMinutes() + " minutes"));
        var unused = to.whenComplete().handle((nothing, failure) -> ended.complete(null));
        onWritable.run();
    }

    /** Runs a task periodically until the stream ends. */
    void repeat(Duration period, Runnable task) {
        Future<?> timer = loop.scheduleWithFixedDelay(task, period.toMillis(), period.toMillis(),
                TimeUnit.MILLISECONDS);
        atEnd(() -> timer.cancel(false));
    }

    /** Runs a task when the stream ends, even if the client never reads the rest. */
    void atEnd(Runnable task) {
        var unused = ended.thenRun(task);
    }

    /** Whether the previous event has been consumed. Otherwise a new one is discarded. */
    boolean isWritable() {
        return writable;
    }

    void event(String name, Record data) {
        send("event: " + name + "\ndata: " + new String(ApiJson.bytes(data), StandardCharsets.UTF_8) + "\n\n");
    }

    void heartbeat() {
        send(": still here\n\n");
    }

    private void send(String text) {
        if (writable && to.tryWrite(HttpData.ofUtf8(text))) {
            writable = false;
            var unused = to.whenConsumed().whenCompleteAsync((nothing, failure) -> {
                writable = true;
                onWritable.run();
            }, loop);
        }
    }

    /** Ends the stream early. The protocol has no errors, so a comment informs people, and {@code retry} makes browsers reconnect. */
    void breakOff(String why) {
        if (to.tryWrite(
                HttpData.ofUtf8(": the stream ends " + why + "; " + advice + "\nretry: " + RETRY_MILLIS + "\n\n"))) {
            end();
        }
    }

    /** Ends the stream after the written events. */
    void end() {
        to.close();
        ended.complete(null);
    }
}

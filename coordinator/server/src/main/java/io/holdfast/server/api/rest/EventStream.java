package io.holdfast.server.api.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponseWriter;
import io.holdfast.core.Transaction;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream of server-sent events about one transaction. A newer state replaces the one that the client has not read yet, so that a slow
 * client costs the memory of one event. Owned by an event loop.
 */
final class EventStream {

    /** Keeps proxies from closing the connection as idle. */
    private static final long HEARTBEAT_SECONDS = 10;
    /** Long enough to be rare, short enough to remove streams that their clients have abandoned. */
    private static final long LIFE_MINUTES = 10;
    private static final long RETRY_MILLIS = 1_000;

    private final HttpResponseWriter to;
    private final EventExecutor loop;
    private final List<Future<?>> timers = new ArrayList<>(2);
    private boolean started;
    private boolean writing;
    private @Nullable Transaction newest;
    private @Nullable ObjectNode sent;

    EventStream(HttpResponseWriter to, EventExecutor loop) {
        this.to = to;
        this.loop = loop;
    }

    /** The headers have been written. */
    void start() {
        started = true;
        timers.add(loop.scheduleAtFixedRate(() -> send(": still here\n\n"), HEARTBEAT_SECONDS, HEARTBEAT_SECONDS,
                TimeUnit.SECONDS));
        timers.add(loop.schedule(() -> breakOff("after " + LIFE_MINUTES + " minutes"), LIFE_MINUTES, TimeUnit.MINUTES));
        CompletableFuture<Void> unused = to.whenComplete().handle((nothing, failure) -> {
            loop.execute(() -> timers.forEach(timer -> timer.cancel(false)));
            return null;
        });
        tell();
    }

    void changed(Transaction transaction) {
        newest = transaction;
        tell();
    }

    private void tell() {
        Transaction next = newest;
        if (!started || writing || next == null) {
            return;
        }
        newest = null;
        ObjectNode summary = TransactionJson.summary(next);
        // Ignore an update that changes only the time.
        ObjectNode news = summary.deepCopy().without("updatedAt");
        if (!news.equals(sent)) {
            sent = news;
            send("event: transaction\ndata: " + summary + "\n\n");
        }
        if (next.state().isFinished()) {
            end();
        }
    }

    private void send(String text) {
        // A heartbeat is skipped if the client is slow.
        if (!writing && to.tryWrite(HttpData.ofUtf8(text))) {
            writing = true;
            CompletableFuture<Void> unused = to.whenConsumed().handle((nothing, failure) -> {
                loop.execute(() -> {
                    writing = false;
                    tell();
                });
                return null;
            });
        }
    }

    /**
     * Ends the stream before the transaction is finished. The protocol has no error at the end, so a comment informs people, and
     * {@code retry} makes browsers connect again.
     */
    void breakOff(String why) {
        if (to.tryWrite(
                HttpData.ofUtf8(
                        ": the stream ends " + why + "; the transaction is not finished, reconnect to continue\nretry: "
                                + RETRY_MILLIS + "\n\n"))) {
            end();
        }
    }

    /** Ends the stream after the written events. */
    private void end() {
        to.close();
    }
}

package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.access.Session;
import io.holdfast.engine.ChangeFeed;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.view.SummaryView;
import io.holdfast.runtime.Lifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Opens streams of server-sent events. Thread-safe. */
final class EventStreams {

    /** With the batch size, limits the cost of a stream at any throughput. */
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(500);
    private static final int DEFAULT_BATCH_SIZE = 20;

    private final NativeApi api;
    private final Lifecycle lifecycle;

    private record Changes(List<SummaryView> transactions, boolean skipped) {}

    EventStreams(NativeApi api, Lifecycle lifecycle) {
        this.api = api;
        this.lifecycle = lifecycle;
    }

    /** Fails with {@link io.holdfast.engine.operations.ApiProblem} if the transaction is unknown. */
    CompletableFuture<HttpResponse> open(Coordinator coordinator, ServiceRequestContext context) {
        HttpResponseWriter writer = HttpResponse.streaming();
        EventStream stream = new EventStream(writer, context.eventLoop());
        new QueryFields(NamedGid.others(context), Set.of(), Set.of());
        return api.operations().watch(coordinator, NamedGid.of(context),
                changed -> context.eventLoop().execute(() -> stream.changed(changed))).thenApplyAsync(watch -> {
                    stream.writer().atEnd(watch::end);
                    start(context, writer, stream.writer());
                    return writer;
                }, context.eventLoop());
    }

    /** Streams the changes of all transactions that the caller may see. */
    CompletableFuture<HttpResponse> openAll(Coordinator coordinator, ServiceRequestContext context) {
        QueryFields query = new QueryFields(context.queryParams(), Set.of("tenant", "limit"), Set.of());
        int limit = query.number("limit", DEFAULT_BATCH_SIZE, 1, Bounds.MAX_AT_ONCE);
        return coordinator.openFeed(query.tenantPrefix(Session.of(context).principal())).thenApplyAsync(feed -> {
            HttpResponseWriter response = HttpResponse.streaming();
            EventWriter events = new EventWriter(response, context.eventLoop(), "reconnect and reload", () -> {
            });
            events.atEnd(feed::close);
            start(context, response, events);
            events.heartbeat();
            events.repeat(BATCH_INTERVAL, () -> sendChanges(feed, limit, events));
            return response;
        }, context.eventLoop());
    }

    private static void sendChanges(ChangeFeed feed, int limit, EventWriter events) {
        if (!feed.isOpen()) {
            events.breakOff("because this node is no longer the leader");
        } else if (events.isWritable()) {
            ChangeFeed.Batch batch = feed.poll(limit);
            if (!batch.transactions().isEmpty()) {
                events.event("transactions", new Changes(
                        batch.transactions().stream().map(changed -> SummaryView.of(changed, List.of())).toList(),
                        batch.skipped()));
            }
        }
    }

    private void start(ServiceRequestContext context, HttpResponseWriter response, EventWriter events) {
        context.clearRequestTimeout();
        response.write(ResponseHeaders.of(HttpStatus.OK, HttpHeaderNames.CONTENT_TYPE, MediaType.EVENT_STREAM,
                HttpHeaderNames.CACHE_CONTROL, "no-store",
                // Otherwise nginx would buffer some kilobytes of events.
                "x-accel-buffering", "no"));
        Lifecycle.Registration atStop = lifecycle
                .atDrain(() -> context.eventLoop().execute(() -> events.breakOff("because the server is stopping")));
        events.atEnd(atStop::cancel);
        events.start();
        Session.of(context).onRevoked(context, () -> events.breakOff("because the token was revoked"));
    }
}

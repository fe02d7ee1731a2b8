package io.holdfast.migration.web;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.migration.web.ListenOptions.Place;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Answers small requests, each on a thread of its own. */
public final class WebServer implements AutoCloseable {

    /** Handles requests with their headers and bytes. Called by many threads. */
    public interface Handler {
        /** @param path the normalized path, to which access was granted */
        HttpResponse serve(String path, AggregatedHttpRequest request);
    }

    private static final Duration ANSWER_LIMIT = Duration.ofMinutes(1);

    private final Server server;
    private final Drain drain = new Drain();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final String url;

    /**
     * Listens.
     *
     * @param port      0 for any free one
     * @param mostBytes of the body of a request
     * @throws io.holdfast.config.ConfigException if the options do not fit together
     * @throws IOException                               if the port is taken
     */
    public WebServer(ListenOptions options, int port, int mostBytes, Handler handler) throws IOException {
        Place place = options.place();
        ServerBuilder builder = Server.builder().maxRequestLength(mostBytes).requestTimeout(ANSWER_LIMIT)
                .gracefulShutdownTimeout(Duration.ZERO, Duration.ofSeconds(1))
                .childChannelPipelineCustomizer(pipeline -> drain.accepted(pipeline.channel()))
                .service("glob:/**", (context, request) -> {
                    drain.received(context);
                    return HttpResponse.of(request.aggregate().thenApplyAsync(whole -> {
                        HttpResponse response = handler.serve(context.path(), admitted(place, context, whole));
                        drain.responding(context);
                        return response;
                    }, threads));
                });
        boolean isTls = place.tls() != null;
        try {
            place.bind(builder, port);
            place.protect(builder);
            server = builder.build();
            server.start().join();
        } catch (CompletionException | IllegalArgumentException e) {
            threads.close();
            throw new IOException("port " + port + " cannot be used (" + (e.getCause() == null ? e : e.getCause())
                    .getMessage() + "): choose another with --port", e);
        }
        String host = place.address().getHostAddress();
        url = (isTls ? "https://" : "http://") + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + server.activePorts().keySet().iterator().next().getPort();
    }

    /** Returns the request with the path that was authorized, and without the token of this server. */
    private static AggregatedHttpRequest admitted(Place place, ServiceRequestContext context,
            AggregatedHttpRequest request) {
        String query = context.query();
        RequestHeadersBuilder headers = request.headers().toBuilder()
                .path(context.path() + (query == null ? "" : "?" + query));
        if (place.token() != null) {
            headers.remove(HttpHeaderNames.AUTHORIZATION);
        }
        return AggregatedHttpRequest.of(headers.build(), request.content());
    }

    /** Where it listens, without a slash at the end. */
    public String url() {
        return url;
    }

    /** Stops accepting connections, asks clients to close theirs, and waits for the requests in progress. */
    public void drain() throws InterruptedException {
        drain.run(server, ANSWER_LIMIT);
        server.stop().join();
    }

    /** Takes no more requests. Its threads end by themselves soon after. */
    @Override
    public void close() {
        var unused = server.stop();
        threads.shutdown();
    }
}

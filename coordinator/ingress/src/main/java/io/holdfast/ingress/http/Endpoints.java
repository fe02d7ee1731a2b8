package io.holdfast.ingress.http;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.access.Session;
import io.holdfast.engine.Coordinator;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.trace.Tracing;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Binds the HTTP endpoints of one interface: receives requests, hands them to a handler, answers failures, measures. */
public final class Endpoints {

    /** Larger bodies are parsed on other threads: they would block all connections of the event loop. */
    static final int MAX_BYTES_ON_EVENT_LOOP = 64 << 10;

    private final ServerBuilder server;
    private final Entrance entrance;
    private final String metricPrefix;
    private final Refusals refusals;

    /** @param metricPrefix begins the name of each endpoint in the metrics */
    public Endpoints(ServerBuilder server, Entrance entrance, String metricPrefix, Refusals refusals) {
        this.server = server;
        this.entrance = entrance;
        this.metricPrefix = metricPrefix;
        this.refusals = refusals;
    }

    /** @param name names the endpoint in the metrics */
    public void get(String path, String name, Handler handler) {
        bind(HttpMethod.GET, path, name, (Whole) (context, request) -> {
            // Discards a body, which would otherwise wait in memory for the response.
            var unused = request.subscribe();
            Coordinator coordinator = Session.of(context).coordinator();
            return streamed(context, coordinator == null
                    ? CompletableFuture.completedFuture(Answers.starting())
                    : attempt(handler, Request.routed(coordinator, context, request.headers(), new byte[0])));
        });
    }

    /**
     * Binds an endpoint. {@linkplain DirectRequests Usual requests} reach it directly if its path has no parameter but {@code {gid}}.
     *
     * @param name names the endpoint in the metrics
     */
    public void post(String path, String name, Handler handler) {
        entrance.direct().add(path, metricPrefix + name, request -> answer(handler, request));
        bind(HttpMethod.POST, path, name, (Whole) (context, request) -> streamed(context,
                entrance.bodies().receive(context, request).thenCompose(whole -> {
                    Coordinator coordinator = Session.of(context).coordinator();
                    return coordinator == null
                            ? CompletableFuture.completedFuture(Answers.starting())
                            : handled(coordinator, context, whole, handler);
                })));
    }

    /**
     * Binds a service that answers by itself. The metrics are the outermost layer, so that they count refused requests too.
     *
     * @param name names the endpoint in the metrics
     */
    public void bind(HttpMethod method, String path, String name, HttpService service) {
        server.service(Route.builder().path(path).methods(method).build(),
                entrance.metrics().measured(metricPrefix + name, service.decorate(entrance.traffic())));
    }

    private CompletableFuture<AggregatedHttpResponse> handled(Coordinator coordinator,
            ServiceRequestContext context, AggregatedHttpRequest whole, Handler handler) {
        return CompletableFuture.completedFuture(whole).thenComposeAsync(request -> attempt(handler,
                Request.routed(coordinator, context, request.headers(), request.content().array())),
                executor(context, whole.content().length()));
    }

    /** The threads on which a request of this size is read. */
    public static Executor executor(ServiceRequestContext context, int bytes) {
        return bytes > MAX_BYTES_ON_EVENT_LOOP ? context.blockingTaskExecutor() : Runnable::run;
    }

    /** Answers a request that a protocol carries inside its own messages. Never fails: a failure becomes an answer too. */
    public CompletableFuture<AggregatedHttpResponse> answer(Handler handler, Request request) {
        return attempt(handler, request).exceptionally(failure -> failed(request.headers().path(), failure));
    }

    private CompletableFuture<AggregatedHttpResponse> attempt(Handler handler, Request request) {
        try {
            return handler.answer(request.tracedBy(entrance.tracing()));
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private HttpResponse streamed(ServiceRequestContext context, CompletableFuture<AggregatedHttpResponse> answer) {
        return HttpResponse.of(
                RequestMemory.of(context).keptUntil(answer).exceptionally(failure -> failed(context.path(), failure))
                        .thenApply(AggregatedHttpResponse::toHttpResponse));
    }

    /** The answer to a request to {@code path} whose handling has failed. */
    public AggregatedHttpResponse failed(String path, Throwable failure) {
        Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
        AggregatedHttpResponse refusal = refusals.answer(cause);
        return refusal == null ? entrance.errors().answer(path, cause) : refusal;
    }

    /** Answers in one piece, which the framework writes with fewer steps than a stream. */
    private interface Whole extends HttpService {
        @Override
        default ExchangeType exchangeType(RoutingContext routing) {
            return ExchangeType.REQUEST_STREAMING;
        }
    }

    /**
     * A received request.
     *
     * @param route     has the parameters of path and query; null if the request came {@linkplain DirectRequests directly}, without a query
     * @param parameter the parameter of the path of a direct request; null if there is none
     * @param body      the whole body, which is empty for a GET
     * @param loop      builds small answers: the engine completes its futures on the thread of the core
     * @param readers   builds large answers, which would block the connections of an event loop
     */
    public record Request(Session session, Coordinator coordinator, @Nullable ServiceRequestContext route,
            @Nullable String parameter,
            RequestHeaders headers, byte[] body, Executor loop, Executor readers) {

        private Request tracedBy(Tracing tracing) {
            return tracing.isEnabled()
                    ? new Request(session, tracing.forRequest(coordinator, headers), route, parameter, headers, body,
                            loop,
                            readers)
                    : this;
        }

        /** A request that came by its route. */
        public static Request routed(Coordinator coordinator, ServiceRequestContext route, RequestHeaders headers,
                byte[] body) {
            return new Request(Session.of(route), coordinator, route, null, headers, body, route.eventLoop(),
                    route.blockingTaskExecutor());
        }
    }

    /** Answers a request. An exception that it throws, or that its future ends with, is a refusal or an unexpected failure. */
    public interface Handler {
        CompletableFuture<AggregatedHttpResponse> answer(Request request) throws Exception;
    }

    /** Knows the refusals of one interface. */
    public interface Refusals {
        /** The answer if {@code failure} is a refusal; null otherwise. */
        @Nullable
        AggregatedHttpResponse answer(Throwable failure);
    }
}

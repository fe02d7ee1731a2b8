package io.holdfast.ingress.grpc;

import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.BindableService;
import io.grpc.Status;
import io.holdfast.auth.AccessToken;
import io.holdfast.delivery.ParticipantRouter;
import io.holdfast.ingress.api.NativeApi;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.ingress.http.GrpcMessages;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Serves holdfast.v1, and dtm's service, on the same port as the other interfaces. */
public final class GrpcEndpoints {

    private final Entrance entrance;
    private final NativeApi api;
    private final int maxMessageBytes;
    private final ParticipantRouter workers;
    private final @Nullable AccessToken token;
    private final HelloReplies hellos;

    public GrpcEndpoints(Entrance entrance, NativeApi api, ParticipantRouter workers, @Nullable AccessToken token,
            HelloReplies hellos,
            int maxMessageBytes) {
        this.token = token;
        this.hellos = hellos;
        this.workers = workers;
        this.entrance = entrance;
        this.api = api;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** @param dtm the service for clients of dtm */
    public void bind(ServerBuilder server, BindableService dtm) {
        List<BindableService> services = List.of(
                new CoordinatorService(entrance.lifecycle(), api, workers, token, hellos, entrance.tracing()),
                dtm);
        Map<String, String> names = services.stream()
                .flatMap(each -> each.bindService().getServiceDescriptor().getMethods().stream()).collect(
                        Collectors.toMap(method -> "/" + method.getFullMethodName(),
                                method -> method.getBareMethodName()));
        // The metrics are the outermost layer, so that they count refused calls too.
        new GrpcMessages(maxMessageBytes).bind(server, services, inner -> inner.decorate(entrance.traffic())
                .decorate((delegate, context, request) -> measured(names, delegate, context, request)));
    }

    private HttpResponse measured(Map<String, String> names, HttpService delegate, ServiceRequestContext context,
            HttpRequest request) throws Exception {
        long startNanos = System.nanoTime();
        CompletableFuture<Void> unused = context.log().whenComplete().thenAccept(log -> {
            HttpHeaders trailers = log.responseTrailers();
            String status = trailers.get("grpc-status", log.responseHeaders().get("grpc-status", "none"));
            entrance.metrics().grpcCall(names.getOrDefault(context.path(), "other"), statusName(status),
                    System.nanoTime() - startNanos);
        });
        return delegate.serve(context, request);
    }

    /** Maps the status to one of the known names; anything that is not a number is not a status of ours. */
    private static String statusName(String status) {
        return status.matches("[0-9]{1,2}") ? Status.fromCodeValue(Integer.parseInt(status)).getCode().name() : "NONE";
    }
}

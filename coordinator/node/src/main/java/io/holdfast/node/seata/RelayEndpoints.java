package io.holdfast.node.seata;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.seata.Cluster;
import io.holdfast.seata.SeataService;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Receives what the other nodes relay for their Seata clients. Thread-safe. */
public final class RelayEndpoints {

    /** A frame and its envelope. */
    static final int MAX_BYTES = 9 << 20;

    private volatile @Nullable SeataService service;

    static String path(Cluster.Relay relay) {
        return "/api/v1/cluster/seata/" + relay.name().toLowerCase(Locale.ROOT);
    }

    public void bind(ServerBuilder server) {
        for (Cluster.Relay relay : Cluster.Relay.values()) {
            server.service(Route.builder().path(path(relay)).methods(HttpMethod.POST).build(),
                    (context, request) -> receive(relay, context, request));
        }
    }

    void start(SeataService started) {
        service = started;
    }

    private HttpResponse receive(Cluster.Relay relay, ServiceRequestContext context, HttpRequest request) {
        SeataService started = service;
        if (started == null) {
            return HttpResponse.of(HttpStatus.NOT_FOUND);
        }
        context.setMaxRequestLength(MAX_BYTES);
        return HttpResponse.of(request.aggregate().thenCompose(whole -> started.receive(relay, whole.content().array()))
                .handle((body, failure) -> failure == null
                        ? HttpResponse.of(HttpStatus.OK, MediaType.OCTET_STREAM, body)
                        : HttpResponse.of(HttpStatus.SERVICE_UNAVAILABLE, MediaType.PLAIN_TEXT_UTF_8,
                                String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure).getMessage()))));
    }
}

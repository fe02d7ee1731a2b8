package io.holdfast.server.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.server.access.Session;
import io.holdfast.server.audit.AuditEvent;
import io.holdfast.server.audit.AuditLog;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/** Audits the commands that concern the whole server. It follows the forwarding filter, so only the executing node writes. Thread-safe. */
public final class AuditFilter implements RequestFilter {

    private final @Nullable AuditLog audit;

    /** @param audit null to audit nothing */
    public AuditFilter(@Nullable AuditLog audit) {
        this.audit = audit;
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        AuditLog log = audit;
        if (log != null && isAudited(request.method(), context.path())) {
            AuditEvent event = Session.of(context).requestEvent();
            log.started(event);
            var unused = RequestEnd.of(context).thenAccept(end -> log.finished(event,
                    end.responseStatus().isSuccess() ? "ok" : "HTTP " + end.responseStatus().code()));
        }
        return delegate.serve(context, request);
    }

    @Override
    public boolean tryEnter(Channel connection, RequestHeaders request) {
        return audit == null || !isAudited(request.method(), request.path());
    }

    private static boolean isAudited(HttpMethod method, String path) {
        return switch (ServerOperations.TABLE.classify(method, path)) {
            case MIGRATION -> true;
            // Nodes poll each other for their settings, and relay the traffic of Seata's clients.
            case MEMBERSHIP -> !path.endsWith("/cluster/settings") && !path.startsWith("/api/v1/cluster/seata/");
            case BACKUP -> method != HttpMethod.GET;
            default -> false;
        };
    }
}

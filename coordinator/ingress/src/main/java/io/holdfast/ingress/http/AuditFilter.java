package io.holdfast.ingress.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.access.Session;
import io.holdfast.admission.audit.AuditEvent;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Audits the commands that concern the whole server. It follows the forwarding filter, so only the executing node writes. Thread-safe. */
public final class AuditFilter implements RequestFilter {

    private static final AttributeKey<String> SUBJECT = AttributeKey.valueOf(AuditFilter.class, "SUBJECT");

    /** Names what only the body of the request tells, as the reason in the record of its result. */
    public static void concerns(@Nullable ServiceRequestContext context, String subject) {
        if (context != null) {
            context.setAttr(SUBJECT, subject);
        }
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        if (!isAudited(request.method(), context.path())) {
            return delegate.serve(context, request);
        }
        Session session = Session.of(context);
        AuditEvent event = session.requestEvent();
        return HttpResponse.of(session.audit().started(event).thenApplyAsync(_ -> {
            var unused = RequestEnd.of(context)
                    .thenCompose(end -> session.audit().finished(
                            session.event(event.command(), event.gids(), null,
                                    Objects.requireNonNullElse(context.attr(SUBJECT), "")),
                            end.responseStatus().isSuccess() ? "ok" : "HTTP " + end.responseStatus().code()));
            try {
                return delegate.serve(context, request);
            } catch (Exception e) {
                return HttpResponse.ofFailure(e);
            }
        }, context.eventLoop()));
    }

    @Override
    public boolean tryEnter(Channel connection, RequestHeaders request) {
        return !isAudited(request.method(), request.path());
    }

    private static boolean isAudited(HttpMethod method, String path) {
        return switch (ServerOperations.TABLE.classify(method, path)) {
            case MIGRATION -> true;
            // Nodes poll each other for their settings and sign-outs, and relay the traffic of Seata's clients.
            case MEMBERSHIP -> !path.endsWith("/cluster/settings") && !path.endsWith("/cluster/sign-outs")
                    && !path.startsWith("/api/v1/cluster/seata/");
            case BACKUP -> method != HttpMethod.GET;
            default -> false;
        };
    }
}

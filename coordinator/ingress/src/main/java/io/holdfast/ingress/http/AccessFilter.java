package io.holdfast.ingress.http;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.access.AccessControl;
import io.holdfast.admission.access.Session;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.GuessLimit;
import io.holdfast.auth.Peer;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.GrpcRefusal;
import io.netty.channel.Channel;

/** Denies a request or attaches its {@link Session}, on every protocol and on the fast path. Thread-safe. */
public final class AccessFilter implements RequestFilter {

    private final AccessControl access;
    private final GuessLimit guesses;

    public AccessFilter(AccessControl access, GuessLimit guesses) {
        this.guesses = guesses;
        this.access = access;
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        Session session = access.open(Peer.of(context), context.path(), request.headers());
        AccessPolicy.Denial denial = session.denial();
        if (denial != null) {
            session.recordDenial(denial.code(), denial.message());
            return guesses.refuse(Peer.of(context), request, denial, sent -> GrpcRefusal.of(request.headers(),
                    Answers.error(sent.code(), sent.message(), sent.allowed())));
        }
        context.setAttr(Session.KEY, session);
        return delegate.serve(context, request);
    }

    @Override
    public boolean tryEnter(Channel connection, RequestHeaders request) {
        Session session = access.open(Peer.of(connection), request.path(), request);
        if (session.denial() != null) {
            return false;
        }
        connection.attr(Session.KEY).set(session);
        return true;
    }
}

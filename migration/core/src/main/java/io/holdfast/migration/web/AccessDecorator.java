package io.holdfast.migration.web;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.GuessLimit;
import io.holdfast.auth.Peer;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.GrpcRefusal;
import io.holdfast.protocol.dtm.DtmErrors;
import java.time.InstantSource;

/** Responds to requests that the access policy denies, in the error format of the server. */
record AccessDecorator(AccessPolicy policy, GuessLimit guesses) implements DecoratingHttpServiceFunction {

    AccessDecorator(AccessPolicy policy) {
        this(policy, new GuessLimit(InstantSource.system()));
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        AccessPolicy.Denial denial = policy.check(Peer.of(context), context.path(), request.headers());
        if (denial == null) {
            return delegate.serve(context, request);
        }
        return guesses.refuse(Peer.of(context), request, denial, sent -> {
            AggregatedHttpResponse error = Answers.error(sent.code(), sent.message(), sent.allowed());
            return GrpcRefusal.of(request.headers(),
                    context.path().endsWith("/prepareWorkflow") ? DtmErrors.forWorkflow(error) : error);
        });
    }
}

package io.holdfast.dtm;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerErrorHandler;
import com.linecorp.armeria.server.ServiceConfig;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.ingress.http.ErrorAnswers;
import io.holdfast.protocol.dtm.DtmErrors;
import org.jspecify.annotations.Nullable;

/**
 * Refusals of {@code prepareWorkflow}. The Go client ignores the status and reads {@code transaction}: without this field it crashes, with an
 * object it runs the workflow, and with a text it reports an error. So every refusal gets this text, also those of the layers around the
 * endpoint.
 */
public final class DtmWorkflowRefusals implements DecoratingHttpServiceFunction, ServerErrorHandler {

    public static final String PATH = "/api/dtmsvr/prepareWorkflow";
    private final ErrorAnswers errors;

    /** @param errors answers everything that is answered outside of an endpoint */
    public DtmWorkflowRefusals(ErrorAnswers errors) {
        this.errors = errors;
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        return HttpResponse.of(delegate.serve(context, request).aggregate()
                .exceptionally(failure -> errors.answer(context.path(), failure))
                .thenApply(answer -> DtmErrors.forWorkflow(answer).toHttpResponse()));
    }

    @Override
    public HttpResponse onServiceException(ServiceRequestContext context, Throwable cause) {
        AggregatedHttpResponse answer = errors.answer(context.path(), cause);
        return (context.path().equals(PATH) ? DtmErrors.forWorkflow(answer) : answer).toHttpResponse();
    }

    @Override
    public AggregatedHttpResponse renderStatus(@Nullable ServiceRequestContext context, ServiceConfig config,
            @Nullable RequestHeaders headers, HttpStatus status, @Nullable String description,
            @Nullable Throwable cause) {
        AggregatedHttpResponse answer = errors.renderStatus(context, config, headers, status, description, cause);
        return headers != null && headers.path().startsWith(PATH) ? DtmErrors.forWorkflow(answer) : answer;
    }

    @Override
    public AggregatedHttpResponse onProtocolViolation(ServiceConfig config, @Nullable RequestHeaders headers,
            HttpStatus status, @Nullable String description, @Nullable Throwable cause) {
        AggregatedHttpResponse answer = errors.onProtocolViolation(config, headers, status, description, cause);
        return headers != null && headers.path().startsWith(PATH) ? DtmErrors.forWorkflow(answer) : answer;
    }
}

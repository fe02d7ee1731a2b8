package io.holdfast.move.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.holdfast.config.AccessPolicy;
import org.jspecify.annotations.Nullable;

/** Responds to requests that the access policy denies, in the error format of the server. */
record AccessDecorator(AccessPolicy policy) implements DecoratingHttpServiceFunction {

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record ErrorBody(String code, String message, @Nullable String allowed) {}

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        AccessPolicy.Denial denial = policy.check(context.path(), request.headers());
        if (denial == null) {
            return delegate.serve(context, request);
        }
        ResponseHeadersBuilder headers = ResponseHeaders.builder(denial.code().httpStatus()).contentType(MediaType.JSON)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store").set(HttpHeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff");
        if (denial.code() == ErrorCode.UNAUTHENTICATED) {
            headers.set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer");
        }
        return HttpResponse.ofJson(headers.build(),
                new ErrorBody(denial.code().wireName(), denial.message(), denial.allowed()));
    }
}

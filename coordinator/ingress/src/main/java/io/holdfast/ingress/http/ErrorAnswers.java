package io.holdfast.ingress.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.ContentTooLargeException;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestId;
import com.linecorp.armeria.common.ResponseCompleteException;
import com.linecorp.armeria.common.ShuttingDownException;
import com.linecorp.armeria.common.stream.ClosedStreamException;
import com.linecorp.armeria.server.HttpStatusException;
import com.linecorp.armeria.server.RequestTimeoutException;
import com.linecorp.armeria.server.ServerErrorHandler;
import com.linecorp.armeria.server.ServiceConfig;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.ErrorCode;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.protocol.Answers;
import io.netty.channel.unix.Errors.NativeIoException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives every error a JSON body that says what is wrong. Unknown errors are logged, and their details are not sent. Thread-safe. */
public final class ErrorAnswers implements ServerErrorHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ErrorAnswers.class);

    private final int maxRequestBytes;

    public ErrorAnswers(int maxRequestBytes) {
        this.maxRequestBytes = maxRequestBytes;
    }

    @Override
    public HttpResponse onServiceException(ServiceRequestContext context, Throwable thrown) {
        return answer(context.path(), thrown).toHttpResponse();
    }

    /** The answer to a request to {@code path} whose handling ended with {@code thrown}. */
    public AggregatedHttpResponse answer(String path, Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException && thrown.getCause() != null
                ? thrown.getCause()
                : thrown;
        ApiProblem problem = ApiProblem.from(cause);
        if (problem != null) {
            return error(problem);
        }
        return switch (cause) {
            case ContentTooLargeException tooLarge -> tooLarge();
            case RequestBodies.Refused refused -> refused.answer();
            case RequestTimeoutException timeout -> unknownOutcome("the request timed out");
            case ShuttingDownException stopping -> unknownOutcome("the server stopped before the request completed");
            case ClosedStreamException closed ->
                Answers.error(ErrorCode.INVALID, "the request ended before its body was complete", null);
            // The client closed the connection; the answer is not read.
            case NativeIoException broken -> hungUp();
            // A client has cancelled a gRPC stream.
            case RuntimeException aborted when aborted.getCause() instanceof ClosedStreamException -> hungUp();
            case StatusRuntimeException aborted when aborted.getStatus().getCode() != Status.Code.UNKNOWN ->
                GrpcMessages.answer(aborted);
            // The framework has answered already, for example 413 before the body was complete.
            case ResponseCompleteException complete -> plain(HttpStatus.BAD_REQUEST, null);
            // An endpoint can have a lower limit than the server.
            case HttpStatusException status when status.getCause() instanceof ContentTooLargeException exceeded ->
                error(ApiProblem.requestTooLarge((int) exceeded.maxContentLength()));
            case HttpStatusException status -> plain(status.httpStatus(), null);
            default -> internal(path, cause);
        };
    }

    private static AggregatedHttpResponse hungUp() {
        return Answers.error(ErrorCode.INVALID, "the connection was closed", null);
    }

    private static AggregatedHttpResponse unknownOutcome(String cause) {
        return error(ApiProblem.unknownOutcome(cause));
    }

    private static AggregatedHttpResponse error(ApiProblem problem) {
        return FlowRefusals.rest(Answers.error(problem.code(), problem.said(), problem.allowed()),
                problem.flowRefusal());
    }

    private AggregatedHttpResponse tooLarge() {
        return error(ApiProblem.requestTooLarge(maxRequestBytes));
    }

    private static AggregatedHttpResponse internal(String path, Throwable cause) {
        return Answers.error(HttpStatus.INTERNAL_SERVER_ERROR, "internal", logged(path, cause), null);
    }

    /** Logs an unexpected failure, and returns a message for the client that refers to the log entry. */
    public static String logged(String path, Throwable cause) {
        String request = RequestId.random().shortText();
        LOG.atError().addKeyValue("path", path).addKeyValue("request", request)
                .setCause(cause).log("a request failed");
        return "internal error, logged with request=" + request;
    }

    @Override
    public AggregatedHttpResponse renderStatus(@Nullable ServiceRequestContext context, ServiceConfig config,
            @Nullable RequestHeaders headers, HttpStatus status, @Nullable String description,
            @Nullable Throwable cause) {
        return plain(status, description);
    }

    @Override
    public AggregatedHttpResponse onProtocolViolation(ServiceConfig config, @Nullable RequestHeaders headers,
            HttpStatus status, @Nullable String description, @Nullable Throwable cause) {
        return plain(status, description);
    }

    private AggregatedHttpResponse plain(HttpStatus status, @Nullable String description) {
        return switch (status.code()) {
            case 404 -> Answers.error(status, "no_such_endpoint", "there is no such endpoint", null);
            case 405 ->
                Answers.error(status, "method_not_allowed", "the endpoint does not support this HTTP method", null);
            case 413 -> tooLarge();
            case 503 -> Answers.draining();
            default -> Answers.error(status, ErrorCode.INVALID.wireName(),
                    description == null ? status.reasonPhrase() : description, null);
        };
    }
}

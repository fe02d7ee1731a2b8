package io.holdfast.ingress.grpc;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.Transaction;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.FlowRefusal;
import io.holdfast.ingress.http.FlowRefusals;
import io.holdfast.protocol.GrpcCodes;
import io.holdfast.protocol.GrpcRefusal;
import io.holdfast.rpc.v1.Error;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Errors of this interface: a gRPC status, the error code of REST, and the allowed values. */
final class GrpcErrors {

    private static final Logger LOG = LoggerFactory.getLogger(GrpcErrors.class);
    private static final Metadata.Key<String> CODE = Metadata.Key.of(GrpcRefusal.CODE_HEADER,
            Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<byte[]> ALLOWED = Metadata.Key.of("holdfast-allowed-bin",
            Metadata.BINARY_BYTE_MARSHALLER);
    private static final Metadata.Key<byte[]> TRANSACTION = Metadata.Key.of("holdfast-transaction-bin",
            Metadata.BINARY_BYTE_MARSHALLER);

    private GrpcErrors() {
    }

    /** The server is still reading its log and cannot answer. */
    static StatusException starting() {
        return new StatusException(
                Status.UNAVAILABLE.withDescription("the server is starting and still replaying its log; retry later"),
                metadata("starting", null, null));
    }

    /** The server stops before a client's stream has ended. */
    static StatusException draining(String said) {
        return new StatusException(Status.UNAVAILABLE.withDescription(said),
                metadata(ErrorCode.DRAINING.wireName(), null, null));
    }

    /** The credentials with which a stream was opened are no longer valid. */
    static StatusException revoked() {
        return of(new ApiProblem(ErrorCode.UNAUTHENTICATED,
                "the token was removed, changed or has expired; reconnect with a valid token", null, null));
    }

    /** The status that ends a call. */
    static StatusException of(Throwable thrown) {
        ApiProblem problem = ApiProblem.from(thrown);
        if (problem == null) {
            LOG.atError().setCause(thrown).log("a gRPC call failed");
            return new StatusException(Status.INTERNAL.withDescription("internal error; see the server log"),
                    metadata("internal", null, null));
        }
        return new StatusException(
                GrpcCodes.of(problem.code()).toStatus().withDescription(problem.said()),
                FlowRefusals.grpc(metadata(problem.code().wireName(), problem.allowed(), problem.transaction()),
                        problem.flowRefusal()));
    }

    private static Metadata metadata(String code, @Nullable String allowed, @Nullable Transaction transaction) {
        Metadata metadata = new Metadata();
        metadata.put(CODE, code);
        if (allowed != null) {
            metadata.put(ALLOWED, allowed.getBytes(StandardCharsets.UTF_8));
        }
        if (transaction != null) {
            metadata.put(TRANSACTION, ProtoViews.status(transaction, false).toByteArray());
        }
        return metadata;
    }

    /** The same error as a message, for streams that continue after it. */
    static Error message(Throwable thrown) {
        ApiProblem problem = ApiProblem.from(thrown);
        if (problem == null) {
            LOG.atError().setCause(thrown).log("a request on a Connect stream failed");
            return Error.newBuilder().setCode("internal").setMessage("internal error; see the server log").build();
        }
        Error.Builder error = Error.newBuilder().setCode(problem.code().wireName()).setMessage(problem.said());
        FlowRefusal refusal = problem.flowRefusal();
        if (refusal != null) {
            error.setRule(refusal.rule()).setRetryAfterMillis(refusal.retryAfterMillis());
        }
        String allowed = problem.allowed();
        if (allowed != null) {
            error.setAllowed(allowed);
        }
        Transaction transaction = problem.transaction();
        return transaction == null
                ? error.build()
                : error.setTransaction(ProtoViews.status(transaction, false)).build();
    }
}

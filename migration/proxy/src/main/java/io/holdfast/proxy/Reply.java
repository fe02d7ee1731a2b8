package io.holdfast.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.api.ErrorCode;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.protocol.GrpcRefusal;
import io.holdfast.protocol.dtm.DtmErrors;

/**
 * The result of forwarding a request, independent of its protocol.
 *
 * @param code     Holdfast's error code; empty for none
 * @param response what the client receives
 */
record Reply(Kind kind, String code, String message, AggregatedHttpResponse response) {

    enum Kind {
        SUCCESS,
        /** dtm's FAILURE. */
        FAILURE,
        ONGOING,
        /** Not executed, because the request is malformed. */
        INVALID,
        /** Not executed, because of the engine's configuration or load. */
        REFUSED,
        /** Not executed, because the node is starting, stopping or has no leader. */
        NOT_READY,
        /** Not sent. */
        UNREACHABLE,
        /** Possibly executed: the response was lost. */
        LOST,
        /** Possibly executed: any other error. */
        ERROR
    }

    static final String UNAVAILABLE = "unavailable";

    static Reply of(Protocol protocol, AggregatedHttpResponse response) {
        return switch (protocol) {
            case Protocol.Rest rest -> rest(rest, response);
            case Protocol.JsonRpc jsonRpc -> jsonRpc(response);
            case Protocol.Grpc grpc -> grpc(response);
        };
    }

    static Reply unreachable(Protocol protocol, String message) {
        return own(protocol, Kind.UNREACHABLE, UNAVAILABLE, message);
    }

    static Reply lost(Protocol protocol, String engine) {
        return own(protocol, Kind.LOST, ErrorCode.UNKNOWN_OUTCOME.wireName(),
                "no response from " + engine + "; the outcome is unknown, so query the transaction");
    }

    private static Reply own(Protocol protocol, Kind kind, String code, String message) {
        return new Reply(kind, code, message, protocol.error(HttpStatus.INTERNAL_SERVER_ERROR, code, message));
    }

    /** Returns whether the engine certainly stored nothing. */
    boolean hadNoEffect() {
        return kind == Kind.INVALID || kind == Kind.REFUSED || kind == Kind.NOT_READY || kind == Kind.UNREACHABLE;
    }

    /** Clients search any error for the word FAILURE, and dtm's errors quote the participant. */
    boolean readsAsFailure() {
        return kind == Kind.FAILURE || (kind == Kind.ERROR && message.contains("FAILURE"));
    }

    private static Reply rest(Protocol.Rest protocol, AggregatedHttpResponse response) {
        if (response.status().equals(HttpStatus.OK)) {
            return new Reply(Kind.SUCCESS, "", "", response);
        }
        JsonNode body = JsonCodec.readOrMissing(response.content().array());
        String code = body.path("code").asText();
        Kind kind = switch (response.status().code()) {
            case 400 -> code.isEmpty() ? Kind.INVALID : kindOf(code);
            case 409 -> code.isEmpty() ? Kind.FAILURE : Kind.ERROR;
            case 425 -> Kind.ONGOING;
            default -> kindOf(code);
        };
        return new Reply(kind, code, body.path("message").asText(),
                protocol.preparesWorkflow() && body.isObject() ? DtmErrors.forWorkflow(response) : response);
    }

    private static Reply jsonRpc(AggregatedHttpResponse response) {
        JsonNode body = JsonCodec.readOrMissing(response.content().array());
        JsonNode error = body.path("error");
        if (response.status().equals(HttpStatus.OK) && body.isObject() && !error.isObject()) {
            return new Reply(Kind.SUCCESS, "", "", response);
        }
        // Holdfast's filters respond in the REST format before the request is parsed.
        String code = (error.isObject() ? error.path("data") : body).path("code").asText();
        String message = error.path("message").asText();
        Kind kind = error.path("code").asInt() == DtmErrors.JSON_RPC_FAILURE
                ? Kind.FAILURE
                : code.isEmpty() && message.endsWith("ONGOING") ? Kind.ONGOING : kindOf(code);
        return new Reply(kind, code, message, response);
    }

    private static Reply grpc(AggregatedHttpResponse response) {
        String code = GrpcFrames.trailer(response, GrpcRefusal.CODE_HEADER);
        Kind kind = !code.isEmpty() ? kindOf(code) : switch (GrpcFrames.trailer(response, "grpc-status")) {
            case "0" -> Kind.SUCCESS;
            case GrpcFrames.FAILED_PRECONDITION -> Kind.ONGOING;
            case GrpcFrames.ABORTED -> Kind.FAILURE;
            default -> Kind.ERROR;
        };
        return new Reply(kind, code, GrpcFrames.trailer(response, "grpc-message").replace("%20", " "), response);
    }

    /** A status such as 503 proves nothing without a code: a load balancer may send it after the engine has executed the request. */
    private static Kind kindOf(String code) {
        return switch (code) {
            case "invalid", "unknown_mode", "encoding_not_supported" -> Kind.INVALID;
            case "address_not_allowed", "too_large", "unauthenticated", "forbidden", "overloaded", "unsupported" ->
                Kind.REFUSED;
            case "starting", "draining", "no_leader" -> Kind.NOT_READY;
            case "unknown_outcome" -> Kind.LOST;
            default -> Kind.ERROR;
        };
    }

    /** Returns whether the response may report a transaction as failed. The status is a plain string in every protocol. */
    boolean mentionsFailedStatus() {
        return message().contains("failed") || response().contentUtf8().contains("failed");
    }
}

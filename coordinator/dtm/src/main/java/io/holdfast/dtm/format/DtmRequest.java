package io.holdfast.dtm.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.BranchSpec;
import io.holdfast.engine.Coordinator;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A received request with its parsed body.
 *
 * @param protocol dtm's word for the protocol by which it came
 * @param executor builds large answers, because the engine completes its futures on the thread of the core
 */
public record DtmRequest(Coordinator coordinator, RequestHeaders headers, DtmBody body, String protocol,
        Executor executor) {

    public static final String HTTP = "http";
    public static final String JSON_RPC = "json-rpc";
    public static final String GRPC = "grpc";

    /** Longer than any name of a type or a protocol. */
    private static final int MAX_NAME_CHARS = 64;

    public static DtmRequest of(Endpoints.Request received, DtmBody body, String protocol) {
        return new DtmRequest(received.coordinator(), received.headers(), body, protocol, received.readers());
    }

    public String transType() throws DtmProblem {
        return body.text("trans_type", MAX_NAME_CHARS);
    }

    /** Null if {@link #transType} is unknown. */
    public @Nullable TransType type() throws DtmProblem {
        return TransType.parse(transType());
    }

    /** Refuses a request that names another protocol for its participants. Addresses of gRPC are recognised by themselves. */
    public void requireProtocol() throws DtmProblem {
        String named = body.text("protocol", MAX_NAME_CHARS);
        if (!named.isEmpty() && !named.equals(HTTP) && !named.equals(JSON_RPC)) {
            throw DtmProblem.field("protocol", named, "http, which is the default, or json-rpc");
        }
    }

    /** Whether participants of this transaction may speak JSON-RPC. */
    public boolean namesJsonRpc() {
        JsonNode named = body.node("protocol");
        return named != null && named.asText().equals(JSON_RPC);
    }

    /** An address of this transaction as it is stored. */
    public String address(String given) {
        return namesJsonRpc() ? DtmJsonRpcAddress.of(given) : given;
    }

    /** A branch of this transaction as it is stored. */
    public BranchSpec branch(BranchSpec given) {
        return namesJsonRpc() ? DtmJsonRpcAddress.of(given) : given;
    }

    /** The address of the callback, as the client has sent it. */
    public String queryPrepared() throws DtmProblem {
        String url = body.text("query_prepared", DtmBranches.MAX_URL_CHARS);
        if (BranchAddress.tryParse(url) != null) {
            throw DtmProblem.field("query_prepared", url, "an HTTP, gRPC or JSON-RPC address");
        }
        return url;
    }
}

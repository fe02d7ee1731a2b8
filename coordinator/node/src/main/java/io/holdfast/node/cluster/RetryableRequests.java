package io.holdfast.node.cluster;

import com.linecorp.armeria.common.HttpMethod;
import java.util.Set;

/**
 * The requests that a node may send twice when their first answer was lost. They name their transaction, and their second answer equals the
 * first. The others do not: a begin may leave the choice of the gid to the server, each order of an operator is recorded, and dtm's
 * interface refuses to submit a transaction that has ended meanwhile, and to remove a subscription again.
 */
final class RetryableRequests {

    private static final String API = "/api/v1/";
    private static final String ONE_TRANSACTION = API + "transactions/";
    private static final String OPERATOR = "/operator/";
    private static final Set<String> OTHERS = Set.of(API + "gids", API + "heartbeats");
    private static final String GRPC = "/holdfast.v1.Coordinator/";
    private static final Set<String> CALLS = Set.of("NewGids", "Register", "Bind", "Decide", "Prepare", "Resolve",
            "Get", "List", "Wait",
            "Signal", "AwaitSignal", "ReportResult", "Heartbeat", "VerifyContext", "Hello");

    private RetryableRequests() {
    }

    /** @param path of the request, decoded, without its query */
    static boolean toSendAgain(HttpMethod method, String path) {
        if (path.startsWith(GRPC)) {
            return CALLS.contains(path.substring(GRPC.length()));
        }
        return method == HttpMethod.GET && !path.endsWith("/unsubscribe") || OTHERS.contains(path)
                || path.startsWith(ONE_TRANSACTION) && !path.contains(OPERATOR);
    }
}

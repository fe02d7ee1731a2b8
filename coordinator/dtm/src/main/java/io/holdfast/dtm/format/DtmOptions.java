package io.holdfast.dtm.format;

import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.api.Mode;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Transaction;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.runtime.call.TraceContext;
import io.holdfast.runtime.call.Traceparent;
import java.util.List;

/**
 * The options of a transaction in dtm's units and with its defaults.
 *
 * @param deadlineMillis 0 for none
 */
public record DtmOptions(long deadlineMillis, CallPolicy policy, Attributes attributes) {

    /** A label, for branches that are registered later. It is stored, so its name stays. */
    private static final String PROTOCOL = "protocol";

    public static final int MAX_CUSTOM_DATA_CHARS = 64 << 10;

    private static final int TCC_DEADLINE_SECONDS = 35;
    private static final int REQUEST_TIMEOUT_SECONDS = 3;
    private static final int CLIENT_TIMEOUT_SECONDS = 10;
    private static final int RETRY_SECONDS = 10;
    private static final int RETRY_CAP_MILLIS = 300_000;
    private static final int MAX_DEADLINE_SECONDS = 366 * 86_400;
    private static final int MAX_REQUEST_TIMEOUT_SECONDS = 3_600;
    private static final int MAX_RETRY_SECONDS = 86_400;
    private static final int MAX_RETRY_LIMIT = 1_000_000;

    public static DtmOptions of(Mode mode, DtmRequest received) throws DtmProblem {
        DtmBody body = received.body();
        RequestHeaders request = received.headers();
        int deadlineSeconds = body.seconds("timeout_to_fail", mode == Mode.TCC ? TCC_DEADLINE_SECONDS : 0,
                MAX_DEADLINE_SECONDS);
        int retryMillis = body.seconds("retry_interval", RETRY_SECONDS, MAX_RETRY_SECONDS) * 1_000;
        CallPolicy policy = new CallPolicy(
                body.seconds("request_timeout", REQUEST_TIMEOUT_SECONDS, MAX_REQUEST_TIMEOUT_SECONDS) * 1_000,
                retryMillis, Math.max(RETRY_CAP_MILLIS, retryMillis), retryMillis,
                mode == Mode.SAGA ? body.count("retry_limit", MAX_RETRY_LIMIT) : 0);
        DtmHeaders headers = DtmHeaders.of(body);
        String traceparent = request.get(Traceparent.HEADER);
        Traceparent trace = Traceparent.of(Traceparent.parse(traceparent) == null ? headers.traceparent() : traceparent,
                request.get(Traceparent.TRACE_ID_HEADER));
        return new DtmOptions(deadlineSeconds * 1_000L, policy,
                new Attributes(Attributes.DTM_PREFIX + received.protocol(), trace.header(), "",
                        body.text("custom_data", MAX_CUSTOM_DATA_CHARS),
                        TraceContext.of(request).addedTo(headers.headers()), body.flag("wait_result"),
                        received.namesJsonRpc() ? List.of(new Label(PROTOCOL, DtmRequest.JSON_RPC)) : List.of()));
    }

    /** Whether participants of this transaction may speak JSON-RPC. */
    public static boolean namesJsonRpc(Transaction stored) {
        return stored.terms().attributes().label(PROTOCOL).equals(DtmRequest.JSON_RPC);
    }

    /** The call settings in the submit of a TCC. */
    public static Command.CallChanges atSubmit(DtmRequest request) throws DtmProblem {
        DtmBody body = request.body();
        List<Header> headers = DtmHeaders.of(body).headers();
        return new Command.CallChanges(body.seconds("request_timeout", 0, MAX_REQUEST_TIMEOUT_SECONDS) * 1_000,
                body.seconds("retry_interval", 0, MAX_RETRY_SECONDS) * 1_000,
                headers.isEmpty() ? headers : TraceContext.of(request.headers()).addedTo(headers));
    }

    /**
     * How long the client waits for an answer. Its option {@code request_timeout} also limits its own requests; without it the most
     * impatient client gives up after ten seconds.
     */
    public static long patienceMillis(DtmBody body) throws DtmProblem {
        return body.seconds("request_timeout", CLIENT_TIMEOUT_SECONDS, MAX_REQUEST_TIMEOUT_SECONDS) * 1_000L;
    }
}

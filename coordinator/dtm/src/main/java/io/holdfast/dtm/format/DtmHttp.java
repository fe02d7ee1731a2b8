package io.holdfast.dtm.format;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.ingress.http.FlowRefusals;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.DtmProblem;
import org.jspecify.annotations.Nullable;

/** Encodes results as dtm's HTTP responses. */
public final class DtmHttp {

    private static final HttpStatus TOO_EARLY = HttpStatus.valueOf(425);

    private DtmHttp() {
    }

    public static AggregatedHttpResponse response(DtmResult result) {
        return switch (result) {
            case DtmResult.Success success -> ok(body("SUCCESS"));
            case DtmResult.Progress progress -> progress(progress.workflow());
            case DtmResult.Failure failure ->
                Answers.json(HttpStatus.CONFLICT, body("FAILURE").put("message", failure.message()));
            case DtmResult.NominalFailure nominal -> response(nominal.rejection());
            case DtmResult.Ongoing ongoing ->
                Answers.json(TOO_EARLY, body("ONGOING").put("message", ongoing.message()));
            case DtmResult.Fault fault ->
                Answers.json(HttpStatus.INTERNAL_SERVER_ERROR, Answers.object().put("message", fault.message()));
            case DtmResult.Refused refused ->
                FlowRefusals.rest(Answers.error(HttpStatus.valueOf(refused.status()), refused.code(),
                        refused.message(), refused.allowed()), refused.flowRefusal());
        };
    }

    /** The response to a failure that is a {@link DtmProblem}; null for any other. */
    public static @Nullable AggregatedHttpResponse refusal(Throwable failure) {
        return failure instanceof DtmProblem problem ? response(new DtmResult.Refused(problem)) : null;
    }

    public static AggregatedHttpResponse ok(ObjectNode body) {
        return Answers.json(HttpStatus.OK, body);
    }

    private static ObjectNode body(String result) {
        return Answers.object().put("dtm_result", result);
    }

    private static AggregatedHttpResponse progress(TransactionView workflow) {
        ObjectNode body = Answers.object();
        body.set("transaction", DtmTransactionJson.of(workflow));
        body.set("progresses", DtmBranchJson.steps(workflow, Long.MAX_VALUE));
        return ok(body);
    }
}

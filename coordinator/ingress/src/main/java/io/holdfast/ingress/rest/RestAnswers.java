package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.core.Transaction;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.ingress.http.FlowRefusals;
import io.holdfast.ingress.view.StatusView;
import io.holdfast.protocol.Answers;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Answers of this interface. */
final class RestAnswers {

    private RestAnswers() {
    }

    static AggregatedHttpResponse ok(Object body) {
        return Answers.json(HttpStatus.OK, ApiJson.bytes(body));
    }

    /** The status code tells whether the transaction has finished. */
    static AggregatedHttpResponse state(Transaction transaction, Object body) {
        return Answers.json(transaction.state().isFinished() ? HttpStatus.OK : HttpStatus.ACCEPTED,
                ApiJson.bytes(body));
    }

    static AggregatedHttpResponse created(Transaction transaction, Object body) {
        AggregatedHttpResponse answer = Answers.json(HttpStatus.CREATED, ApiJson.bytes(body));
        String gid = URLEncoder.encode(transaction.gid(), StandardCharsets.UTF_8).replace("+", "%20");
        return AggregatedHttpResponse.of(answer.headers().toBuilder()
                .set(HttpHeaderNames.LOCATION, RestEndpoints.TRANSACTIONS + "/" + gid).build(), answer.content());
    }

    /** The answer if {@code failure} is a refusal; null otherwise. */
    static @Nullable AggregatedHttpResponse refusal(Throwable failure) {
        if (!(failure instanceof ApiProblem problem)) {
            return null;
        }
        Transaction cause = problem.transaction();
        return FlowRefusals.rest(Answers.error(problem.code(), problem.said(), problem.allowed(),
                cause == null ? null : ApiJson.tree(StatusView.of(cause))), problem.flowRefusal());
    }
}

package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.core.Transaction;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.ingress.http.FlowRefusals;
import io.holdfast.protocol.Answers;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Answers of this interface. */
final class RestAnswers {

    private RestAnswers() {
    }

    static AggregatedHttpResponse ok(ObjectNode body) {
        return Answers.json(HttpStatus.OK, body);
    }

    /** Whether the transaction has finished. */
    static AggregatedHttpResponse state(Transaction transaction, ObjectNode body) {
        return Answers.json(transaction.state().isFinished() ? HttpStatus.OK : HttpStatus.ACCEPTED, body);
    }

    static AggregatedHttpResponse created(Transaction transaction, ObjectNode body) {
        AggregatedHttpResponse answer = Answers.json(HttpStatus.CREATED, body);
        String gid = URLEncoder.encode(transaction.gid(), StandardCharsets.UTF_8).replace("+", "%20");
        return AggregatedHttpResponse.of(answer.headers().toBuilder()
                .set(HttpHeaderNames.LOCATION, RestEndpoints.TRANSACTIONS + "/" + gid).build(), answer.content());
    }

    /** The answer if {@code failure} is a refusal; null otherwise. */
    static @Nullable AggregatedHttpResponse refusal(Throwable failure) {
        if (!(failure instanceof ApiProblem problem)) {
            return null;
        }
        Transaction inTheWay = problem.transaction();
        return FlowRefusals.rest(Answers.error(problem.code(), problem.said(), problem.allowed(),
                inTheWay == null ? null : TransactionJson.status(inTheWay)), problem.flowRefusal());
    }
}

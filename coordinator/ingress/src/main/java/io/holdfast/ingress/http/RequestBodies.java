package io.holdfast.ingress.http;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.holdfast.protocol.Answers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Receives the bodies of requests, each within a time limit. {@link ClientMemory} limits their memory. Thread-safe. */
public final class RequestBodies {

    private final long maxMillis;

    /** @param maxMillis time limit for one body */
    public RequestBodies(long maxMillis) {
        this.maxMillis = maxMillis;
    }

    /**
     * Receives the whole body of a request.
     *
     * @return fails with {@link Refused} if the body arrives too slowly or exceeds the memory limit
     */
    public CompletableFuture<AggregatedHttpRequest> receive(ServiceRequestContext context, HttpRequest request) {
        ScheduledFuture<?> end = context.eventLoop().schedule(() -> request.abort(Refused.slow(maxMillis)), maxMillis,
                TimeUnit.MILLISECONDS);
        return request.aggregate().whenComplete((whole, failure) -> end.cancel(false));
    }

    /** A body was not received completely; the request was not carried out. */
    static final class Refused extends RuntimeException {

        static final String NO_ROOM = "the requests in progress use all of the memory that is available to this client;"
                + " the request was not processed, retry later";

        private static final long serialVersionUID = 1L;

        private final transient AggregatedHttpResponse answer;

        private Refused(AggregatedHttpResponse answer) {
            super("a request body was refused", null, false, false);
            this.answer = answer;
        }

        private static Refused slow(long maxMillis) {
            return new Refused(Answers.error(HttpStatus.REQUEST_TIMEOUT, "body_timeout",
                    "the request body was not complete after " + maxMillis + " ms; the request was not processed",
                    "at most " + maxMillis + " ms"));
        }

        static Refused noRoom() {
            return new Refused(Answers.error(ErrorCode.OVERLOADED, NO_ROOM, null));
        }

        AggregatedHttpResponse answer() {
            return Answers.lastOfItsConnection(answer);
        }
    }
}

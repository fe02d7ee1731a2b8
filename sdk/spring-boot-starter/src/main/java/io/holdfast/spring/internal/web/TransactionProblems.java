package io.holdfast.spring.internal.web;

import io.holdfast.api.CancelledException;
import io.holdfast.api.HoldfastException;
import io.holdfast.api.NoTransactionException;
import io.holdfast.api.RejectedException;
import io.holdfast.api.UnavailableException;
import io.holdfast.api.UnknownOutcomeException;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/**
 * Maps Holdfast's exceptions to RFC 9457 responses, in Spring MVC and WebFlux. It has the lowest precedence and is registered after the
 * application's advice. Exception messages can contain SQL and addresses, so they go only to the log.
 */
@ControllerAdvice
public final class TransactionProblems {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionProblems.class);

    private enum Kind {
        REJECTED(422, "Transaction rejected", "A participant rejected the transaction."),
        CANCELLED(409, "Transaction cancelled", "The transaction was cancelled."),
        THROTTLED(429, "Too many transactions", "The transaction was not started."),
        UNAVAILABLE(503, "Transactions unavailable", "The transaction was not started."),
        NOT_FOUND(404, "Transaction not found", "The transaction is not known. It may have expired or not yet begun."),
        /** Clients take 202 for success and 4xx for a refusal, and gateways retry 502, 503 and 504. */
        UNKNOWN_OUTCOME(500, "Transaction outcome unknown",
                "The transaction may have succeeded or may still succeed. Do not repeat the request; query its status.");

        private final int status;
        private final String title;
        private final String detail;

        Kind(int status, String title, String detail) {
            this.status = status;
            this.title = title;
            this.detail = detail;
        }

        ProblemDetail problem() {
            ProblemDetail problem = ProblemDetail.forStatus(status);
            problem.setType(URI.create("urn:holdfast:problem:" + name().toLowerCase(Locale.ROOT).replace('_', '-')));
            problem.setTitle(title);
            problem.setDetail(detail);
            return problem;
        }
    }

    /** Spring also matches causes. An exception in which the application has wrapped ours is rethrown, which resumes its normal handling. */
    @ExceptionHandler({HoldfastException.class, RejectedException.class})
    public ResponseEntity<ProblemDetail> handle(Exception thrown) throws Exception {
        Throwable failure = thrown instanceof CompletionException || thrown instanceof ExecutionException
                ? thrown.getCause()
                : thrown;
        ProblemDetail problem = problemOf(failure);
        if (problem == null) {
            throw thrown;
        }
        boolean isRoutine = problem.getStatus() != Kind.CANCELLED.status
                && HttpStatusCode.valueOf(problem.getStatus()).is4xxClientError();
        (isRoutine ? LOG.atDebug() : LOG.atWarn()).setCause(thrown).log("Responding with {}", problem);
        ResponseEntity.BodyBuilder response = ResponseEntity.status(problem.getStatus())
                .contentType(MediaType.APPLICATION_PROBLEM_JSON);
        Duration delay = failure instanceof UnavailableException unavailable ? unavailable.retryAfter() : null;
        if (delay != null) {
            response.header(HttpHeaders.RETRY_AFTER, String.valueOf(delay.plusSeconds(1).minusNanos(1).toSeconds()));
        }
        return response.body(problem);
    }

    private static @Nullable ProblemDetail problemOf(@Nullable Throwable failure) {
        if (failure instanceof RejectedException rejected) {
            return with(Kind.REJECTED, "code", rejected.code());
        }
        if (failure instanceof UnknownOutcomeException unknown) {
            return with(Kind.UNKNOWN_OUTCOME, "gid", unknown.gid());
        }
        if (failure instanceof CancelledException cancelled) {
            return with(Kind.CANCELLED, "gid", cancelled.gid());
        }
        if (failure instanceof UnavailableException unavailable) {
            return (unavailable.rule() == null ? Kind.UNAVAILABLE : Kind.THROTTLED).problem();
        }
        // Without a gid, it reports a programming error: a branch was called outside a transaction.
        return failure instanceof NoTransactionException missing && !missing.gid().isEmpty()
                ? Kind.NOT_FOUND.problem()
                : null;
    }

    private static ProblemDetail with(Kind kind, String member, String value) {
        ProblemDetail problem = kind.problem();
        if (!value.isEmpty()) {
            problem.setProperty(member, value);
        }
        return problem;
    }
}

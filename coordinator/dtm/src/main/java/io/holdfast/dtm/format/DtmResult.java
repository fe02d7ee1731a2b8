package io.holdfast.dtm.format;

import io.holdfast.api.ErrorCode;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.FlowRefusal;
import io.holdfast.protocol.dtm.DtmProblem;
import org.jspecify.annotations.Nullable;

/** The result of a request of dtm's clients. HTTP, JSON-RPC and gRPC each encode it in their own way. */
public sealed interface DtmResult {

    record Success() implements DtmResult {}

    /** A workflow with the results of its recorded steps. */
    record Progress(TransactionView workflow) implements DtmResult {}

    /** A definite rejection. */
    record Failure(String message) implements DtmResult {}

    /**
     * dtm's rejection of a transaction that has taken effect, or still may. HTTP and JSON-RPC keep it, because clients only pass on its text.
     * gRPC returns {@code actual}, because clients roll back an enclosing workflow on ABORTED.
     */
    record NominalFailure(DtmResult rejection, DtmResult actual) implements DtmResult {}

    /** The transaction has not finished yet. */
    record Ongoing(String message) implements DtmResult {}

    /** An error for which dtm has only a text. */
    record Fault(String message) implements DtmResult {}

    /** An error with one of Holdfast's codes, which {@code status} accompanies over HTTP. */
    record Refused(int status, String code, String message, @Nullable String allowed,
            @Nullable FlowRefusal flowRefusal) implements DtmResult {

        public Refused(int status, String code, String message, @Nullable String allowed) {
            this(status, code, message, allowed, null);
        }

        public Refused(ApiProblem problem) {
            this(problem.code().httpStatus(), problem.code().wireName(), problem.said(), problem.allowed(),
                    problem.flowRefusal());
        }
        public Refused(DtmProblem problem) {
            this(problem.code(), String.valueOf(problem.getMessage()), problem.allowed());
        }

        public Refused(ErrorCode code, String message, @Nullable String allowed) {
            this(code.httpStatus(), code.wireName(), message, allowed);
        }
    }
}

package io.holdfast.dtm;

import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.State;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.ingress.http.ErrorAnswers;
import io.holdfast.protocol.CleanText;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.concurrent.CompletionException;

/**
 * Answers with dtm's texts, including its misspellings, because clients compare them. A success never contains the word FAILURE, because
 * clients search every body for it.
 */
final class DtmAnswers {

    private DtmAnswers() {
    }

    static DtmResult success() {
        return new DtmResult.Success();
    }

    /** A definite no: 409. */
    static DtmResult failure(String message) {
        return new DtmResult.Failure(message);
    }

    /** Not finished yet: 425. */
    static DtmResult ongoing(String message) {
        return new DtmResult.Ongoing(message);
    }

    /** dtm's answer to all other errors: 500. */
    static DtmResult error(String message) {
        return new DtmResult.Fault(message);
    }

    /** @param transType that of the request */
    static DtmResult cannotPrepare(Transaction stored, String transType) {
        return cannot("prepare", stored, transType);
    }

    /** @param transType that of the request */
    static DtmResult cannotSubmit(Transaction stored, String transType) {
        return cannot("sumbmit", stored, transType);
    }

    /** The result of a repeated submit, when the transaction is no longer on its way to success. */
    static DtmResult submittedBefore(Transaction stored, String transType) {
        DtmResult rejection = cannotSubmit(stored, transType);
        return stored.state() == State.CONFIRMED ? new DtmResult.NominalFailure(rejection, success()) : rejection;
    }

    /**
     * A request that conflicts with a transaction of its own type may be a rerun of the request that began it, even if the bytes differ:
     * protobuf maps have no fixed order. Its caller cannot continue, but must not roll back either.
     */
    private static DtmResult unlessRolledBack(Transaction stored, String conflict, DtmResult rejection) {
        return stored.state().decision() == Decision.CANCEL || stored.state() == State.SETTLED_BY_HAND
                ? rejection
                : new DtmResult.NominalFailure(rejection,
                        error(conflict + ": the earlier transaction remains in effect"));
    }

    private static DtmResult cannot(String verb, Transaction stored, String transType) {
        String conflict = cannotText(verb, stored);
        return DtmStored.isOfType(transType, stored)
                ? unlessRolledBack(stored, conflict, failure(conflict + ". FAILURE"))
                : failure(conflict + ": " + types(stored, transType) + ". FAILURE");
    }

    private static String cannotText(String verb, Transaction stored) {
        return "current status '" + DtmStatus.of(stored.state()) + "', cannot " + verb;
    }

    private static String types(Transaction stored, String transType) {
        return "its trans type is '" + DtmTransactionJson.transType(stored) + "', not '" + transType + "'";
    }

    /** Another transaction of the same type has the gid. */
    static DtmResult taken(Transaction stored) {
        String conflict = "gid " + stored.gid() + " is taken: a " + DtmTransactionJson.transType(stored)
                + (DtmStored.isOfType("workflow", stored)
                        ? " with another name or input"
                        : " with other steps, payloads or options")
                + " runs under it";
        return unlessRolledBack(stored, conflict, failure(conflict + ". FAILURE"));
    }

    static DtmResult cannotAbort(Transaction stored) {
        return failure("trans type: '" + DtmTransactionJson.transType(stored) + "' current status '"
                + DtmStatus.of(stored.state()) + "', cannot abort. FAILURE");
    }

    static DtmResult cannotForceStop(State state) {
        return failure("global transaction force stop error. status: " + DtmStatus.of(state) + ". error: FAILURE");
    }

    static DtmResult notPrepared(String gid) {
        return failure("no trans with gid: " + gid + " status: prepared found FAILURE");
    }

    static DtmResult unknownGid(String gid) {
        return error("no TransGlobal with gid: " + gid + " found");
    }

    static DtmResult neverPrepared(String gid) {
        return failure("no trans with gid: " + gid + " found: prepare it first, or its outcome was forgotten after its"
                + " retention. FAILURE");
    }

    static DtmResult unknownType(String transType) {
        return error("unknow trans type: " + CleanText.of(transType, 64));
    }

    /** @param transType that of the request */
    static DtmResult otherType(Transaction stored, String transType) {
        return failure("gid " + stored.gid() + " is taken: " + types(stored, transType) + ". FAILURE");
    }

    /** @param branch as the client knows it */
    static DtmResult notRegistered(String gid, String transType, String branch, Reply.Refused refused) {
        Transaction stored = refused.transaction();
        if (stored != null && !DtmStored.isOfType(transType, stored)) {
            return otherType(stored, transType);
        }
        if (stored != null && stored.state().decision() == Decision.CONFIRM && stored.branch(branch) != null) {
            // A slower run of a committed transaction. dtm's rejection would read exactly like a rollback.
            return error(cannotText("register a branch", stored) + ": the earlier transaction remains in effect");
        }
        return switch (refused.code()) {
            case NOT_FOUND, WRONG_STATE, MODE_CONFLICT, DECISION_CONFLICT -> stored == null
                    ? notPrepared(gid)
                    : unlessRolledBack(stored, cannotText("register a branch", stored), notPrepared(gid));
            case BRANCH_CONFLICT -> otherBranch(gid, branch);
            default -> refused(refused);
        };
    }

    private static DtmResult otherBranch(String gid, String branch) {
        return error("branch " + branch + " of gid " + gid + " is registered already, with other contents");
    }

    /** A refusal for which dtm has no text. */
    static DtmResult refused(Reply.Refused refused) {
        return new DtmResult.Refused(refused.code(), refused.message(), null);
    }

    static DtmResult refused(AddressRejected rejected) {
        return new DtmResult.Refused(rejected.code(), String.valueOf(rejected.getMessage()), null);
    }

    static DtmResult notSubmitted(String gid, String transType, Reply.Refused refused) {
        Transaction stored = refused.transaction();
        if (stored != null) {
            return cannotSubmit(stored, transType);
        }
        return refused.code() == ErrorCode.NOT_FOUND ? neverPrepared(gid) : refused(refused);
    }

    /** The result of a request whose handler has failed. */
    static DtmResult failed(String path, Throwable thrown) {
        Throwable cause = thrown instanceof CompletionException && thrown.getCause() != null
                ? thrown.getCause()
                : thrown;
        if (cause instanceof DtmProblem problem) {
            return new DtmResult.Refused(problem);
        }
        ApiProblem problem = ApiProblem.from(cause);
        return problem == null
                ? new DtmResult.Refused(HttpStatus.INTERNAL_SERVER_ERROR.code(), "internal",
                        ErrorAnswers.logged(path, cause), null)
                : new DtmResult.Refused(problem);
    }
}

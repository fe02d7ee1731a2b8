package io.holdfast.dtm.format;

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
import java.util.function.Function;

/**
 * Answers with dtm's texts, including its misspellings, because clients compare them. A success never contains the word FAILURE, because
 * clients search every body for it.
 */
public final class DtmAnswers {

    private DtmAnswers() {
    }

    public static DtmResult success() {
        return new DtmResult.Success();
    }

    /** A definite no: 409. */
    public static DtmResult failure(String message) {
        return new DtmResult.Failure(message);
    }

    /** Not finished yet: 425. */
    public static DtmResult ongoing(String message) {
        return new DtmResult.Ongoing(message);
    }

    /** dtm's answer to all other errors: 500. */
    public static DtmResult error(String message) {
        return new DtmResult.Fault(message);
    }

    /** @param transType that of the request */
    public static DtmResult cannotPrepare(Transaction stored, TransType transType) {
        return cannot("prepare", stored, transType);
    }

    /** @param transType that of the request */
    public static DtmResult cannotSubmit(Transaction stored, TransType transType) {
        return cannot("sumbmit", stored, transType);
    }

    /** The result of a repeated submit, when the transaction is no longer on its way to success. */
    public static DtmResult submittedBefore(Transaction stored, TransType transType) {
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

    private static DtmResult cannot(String verb, Transaction stored, TransType transType) {
        String conflict = cannotText(verb, stored);
        return TransType.of(stored) == transType
                ? unlessRolledBack(stored, conflict, failure(conflict + ". FAILURE"))
                : failure(conflict + ": " + types(stored, transType) + ". FAILURE");
    }

    private static String cannotText(String verb, Transaction stored) {
        return "current status '" + DtmStatus.of(stored.state()) + "', cannot " + verb;
    }

    private static String types(Transaction stored, TransType transType) {
        return "its trans type is '" + TransType.of(stored).wireName() + "', not '" + transType.wireName() + "'";
    }

    /** Another transaction of the same type has the gid. */
    public static DtmResult taken(Transaction stored) {
        String conflict = "gid " + stored.gid() + " is taken: a " + TransType.of(stored).wireName()
                + (TransType.of(stored) == TransType.WORKFLOW
                        ? " with another name or input"
                        : " with other steps, payloads or options")
                + " runs under it";
        return unlessRolledBack(stored, conflict, failure(conflict + ". FAILURE"));
    }

    public static DtmResult cannotAbort(Transaction stored) {
        return failure("trans type: '" + TransType.of(stored).wireName() + "' current status '"
                + DtmStatus.of(stored.state()) + "', cannot abort. FAILURE");
    }

    public static DtmResult cannotForceStop(State state) {
        return failure("global transaction force stop error. status: " + DtmStatus.of(state) + ". error: FAILURE");
    }

    private static DtmResult notPrepared(String gid) {
        return failure("no trans with gid: " + gid + " status: prepared found FAILURE");
    }

    public static DtmResult unknownGid(String gid) {
        return error("no TransGlobal with gid: " + gid + " found");
    }

    public static DtmResult unknownType(String transType) {
        return error("unknow trans type: " + CleanText.of(transType, 64));
    }

    /** @param transType that of the request */
    public static DtmResult otherType(Transaction stored, TransType transType) {
        return failure("gid " + stored.gid() + " is taken: " + types(stored, transType) + ". FAILURE");
    }

    /** @param branch as the client knows it */
    public static DtmResult notRegistered(String gid, TransType transType, String branch, Reply.Refused refused) {
        Transaction stored = refused.transaction();
        if (stored != null && TransType.of(stored) != transType) {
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
            case BRANCH_CONFLICT ->
                error("branch " + branch + " of gid " + gid + " is registered already, with other contents");
            default -> refused(refused);
        };
    }

    /** A refusal for which dtm has no text. */
    public static DtmResult refused(Reply.Refused refused) {
        return new DtmResult.Refused(refused.code(), refused.message(), null);
    }

    public static DtmResult refused(AddressRejected rejected) {
        return new DtmResult.Refused(rejected.code(), String.valueOf(rejected.getMessage()), null);
    }

    /** @param conflict gives the result if a stored transaction has caused the refusal */
    public static DtmResult refused(Reply.Refused refused, Function<Transaction, DtmResult> conflict) {
        Transaction stored = refused.transaction();
        return stored == null ? refused(refused) : conflict.apply(stored);
    }

    public static DtmResult notSubmitted(String gid, TransType transType, Reply.Refused refused) {
        return refused.code() == ErrorCode.NOT_FOUND && refused.transaction() == null
                ? failure(
                        "no trans with gid: " + gid + " found: prepare it first, or its outcome was forgotten after its"
                                + " retention. FAILURE")
                : refused(refused, stored -> cannotSubmit(stored, transType));
    }

    /** The result of a request whose handler has failed. */
    public static DtmResult failed(String path, Throwable thrown) {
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

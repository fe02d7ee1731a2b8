package io.holdfast.server.dtm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.api.State;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.server.http.Answers;
import io.holdfast.server.participant.CleanText;

/**
 * Answers with dtm's texts, including its misspellings, because clients compare them. A success never contains the word FAILURE, because
 * clients search every body for it.
 */
final class DtmAnswers {

    private DtmAnswers() {
    }

    static AggregatedHttpResponse success() {
        return ok(Answers.object().put("dtm_result", "SUCCESS"));
    }

    static AggregatedHttpResponse ok(ObjectNode body) {
        return Answers.json(HttpStatus.OK, body);
    }

    /** A definite no: 409. */
    static AggregatedHttpResponse failure(String message) {
        return Answers.json(HttpStatus.CONFLICT,
                Answers.object().put("dtm_result", "FAILURE").put("message", message));
    }

    /** Not finished yet: 425. */
    static AggregatedHttpResponse ongoing(String message) {
        return Answers.json(HttpStatus.valueOf(425),
                Answers.object().put("dtm_result", "ONGOING").put("message", message));
    }

    /** dtm's answer to all other errors: 500. */
    static AggregatedHttpResponse error(String message) {
        return Answers.json(HttpStatus.INTERNAL_SERVER_ERROR, Answers.object().put("message", message));
    }

    /** @param transType that of the request */
    static AggregatedHttpResponse cannotPrepare(Transaction stored, String transType) {
        return cannot("prepare", stored, transType);
    }

    /** @param transType that of the request */
    static AggregatedHttpResponse cannotSubmit(Transaction stored, String transType) {
        return cannot("sumbmit", stored, transType);
    }

    private static AggregatedHttpResponse cannot(String verb, Transaction stored, String transType) {
        return failure("current status '" + DtmStatus.of(stored.state()) + "', cannot " + verb
                + (DtmStored.isOfType(transType, stored) ? "" : ": " + types(stored, transType)) + ". FAILURE");
    }

    private static String types(Transaction stored, String transType) {
        return "its trans type is '" + DtmTransactionJson.transType(stored) + "', not '" + transType + "'";
    }

    /** Another Saga runs under the gid. */
    static AggregatedHttpResponse taken(String gid) {
        return failure("gid " + gid + " is taken: a saga with other steps or payloads runs under it. FAILURE");
    }

    static AggregatedHttpResponse cannotAbort(Transaction stored) {
        return failure("trans type: '" + DtmTransactionJson.transType(stored) + "' current status '"
                + DtmStatus.of(stored.state()) + "', cannot abort. FAILURE");
    }

    static AggregatedHttpResponse cannotForceStop(State state) {
        return failure("global transaction force stop error. status: " + DtmStatus.of(state) + ". error: FAILURE");
    }

    static AggregatedHttpResponse notPrepared(String gid) {
        return failure("no trans with gid: " + gid + " status: prepared found FAILURE");
    }

    static AggregatedHttpResponse unknownGid(String gid) {
        return error("no TransGlobal with gid: " + gid + " found");
    }

    static AggregatedHttpResponse neverPrepared(String gid) {
        return failure("no trans with gid: " + gid + " found: prepare it first, or its outcome was forgotten after its"
                + " retention. FAILURE");
    }

    static AggregatedHttpResponse unknownType(String transType) {
        return error("unknow trans type: " + CleanText.of(transType, 64));
    }

    /** @param transType that of the request */
    static AggregatedHttpResponse otherType(Transaction stored, String transType) {
        return failure("gid " + stored.gid() + " is taken: " + types(stored, transType) + ". FAILURE");
    }

    /** @param branch as the client knows it */
    static AggregatedHttpResponse notRegistered(String gid, String branch, Reply.Refused refused) {
        return switch (refused.code()) {
            case NOT_FOUND, WRONG_STATE, MODE_CONFLICT, DECISION_CONFLICT -> notPrepared(gid);
            case BRANCH_CONFLICT -> otherBranch(gid, branch);
            default -> refused(refused);
        };
    }

    static AggregatedHttpResponse otherBranch(String gid, String branch) {
        return error("branch " + branch + " of gid " + gid + " is registered already, with other contents");
    }

    /** A refusal for which dtm has no text. */
    static AggregatedHttpResponse refused(Reply.Refused refused) {
        return Answers.error(refused.code(), refused.message(), null);
    }
}

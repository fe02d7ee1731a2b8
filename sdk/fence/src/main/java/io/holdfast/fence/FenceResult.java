package io.holdfast.fence;

/**
 * The result of one call of a branch operation, and the HTTP answer for it.
 * <p>
 * The bodies are constants. Coordinators search them for the words FAILURE and ONGOING, so a gid with such a word in the body would turn a
 * success into a failure.
 */
public enum FenceResult {
    /** The business ran now. It is final when the caller commits. */
    RAN(200, Body.SUCCESS),
    /** This operation ran before, so the business was skipped. A success. */
    ALREADY_DONE(200, Body.SUCCESS),
    /**
     * Cancel or Compensate of a branch whose Try or Action never ran here. A success: the business was skipped, and the new row refuses a
     * late Try or Action.
     */
    EMPTY(200, Body.SUCCESS),
    /**
     * Try or Action of a branch that was cancelled or compensated before. The business was skipped, and the caller must learn that it holds
     * nothing: never answer success.
     */
    REFUSED(409, "{\"dtm_result\":\"FAILURE\",\"message\":\"this branch was cancelled before\"}"),
    /**
     * Confirm of a branch whose Try did not run here. The coordinator has broken its contract, or this is the wrong database. Nothing was
     * run or stored. The error makes the coordinator retry, and in the end ask for an operator.
     */
    NOT_TRIED(500, "{\"message\":\"confirm of a branch that was never tried here; nothing was run\"}"),
    /**
     * The opposite decision took effect before (Confirm after Cancel, Cancel after Confirm), or the branch belongs to the other mode (a
     * Saga operation on a TCC branch). A correct coordinator never asks for this. Nothing was run or changed.
     */
    CONFLICT(500,
            "{\"message\":\"this branch was decided the other way, or belongs to another mode; nothing was run\"}");

    private final int httpStatus;
    private final String body;

    FenceResult(int httpStatus, String body) {
        this.httpStatus = httpStatus;
        this.body = body;
    }

    /**
     * The HTTP status to answer: 200, 409 (a definite failure of Try or Action) or 500 (the outcome is unknown to the coordinator, which
     * retries).
     */
    public int httpStatus() {
        return httpStatus;
    }

    /** The JSON body to answer, on the native and on the dtm wire. */
    public String body() {
        return body;
    }

    /** Whether the operation has its effect: it ran, now or before, or there was nothing to undo. */
    public boolean isSuccess() {
        return httpStatus == 200;
    }

    private static final class Body {
        static final String SUCCESS = "{\"dtm_result\":\"SUCCESS\"}";
    }
}

package io.holdfast.delivery.participant;

import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.protocol.CleanText;
import java.util.regex.Pattern;

/**
 * The meaning of an HTTP answer: 200 is done, 409 a definite failure, 425 still in progress. Every other status, including 201 and 204,
 * leaves the outcome unknown. In transactions of dtm's wire the words ONGOING and FAILURE in the body take precedence, in this order.
 */
final class Interpretation {

    /** Enough to recognise an error page; the text is stored in the state. */
    static final int MAX_DETAIL_CHARS = 512;
    private static final Pattern CONFIRM = decision("confirm");
    private static final Pattern CANCEL = decision("cancel");

    private Interpretation() {
    }

    /** @param withWords whether dtm's words in the body count */
    static Result of(int status, String body, boolean alreadyDone, boolean withWords) {
        if (status == 425 || withWords && body.contains("ONGOING")) {
            return new Result.Ongoing(detail(status, body));
        }
        if (status == 409 || withWords && body.contains("FAILURE")) {
            return new Result.Failure(detail(status, body));
        }
        if (status != 200) {
            return new Result.Unknown(Trouble.UNEXPECTED_ANSWER, detail(status, body));
        }
        return new Result.Success(alreadyDone);
    }

    /** Status and body must agree, because a proxy or a catch-all route can return either status without asking the database. */
    static Result ofCommitCheck(int status, String body) {
        if (status == 425 || status == 200 && CONFIRM.matcher(body).matches()
                || status == 409 && CANCEL.matcher(body).matches()) {
            return of(status, body, false, false);
        }
        return new Result.Unknown(Trouble.UNEXPECTED_ANSWER, "a commit check must return 200 with"
                + " {\"decision\":\"confirm\"} or 409 with {\"decision\":\"cancel\"}, but returned "
                + detail(status, body));
    }

    private static Pattern decision(String value) {
        return Pattern.compile("\\s*\\{\\s*\"decision\"\\s*:\\s*\"" + value + "\"\\s*}\\s*");
    }

    private static String detail(int status, String body) {
        return CleanText.of(body.isBlank() ? "status " + status : "status " + status + ": " + body.strip(),
                MAX_DETAIL_CHARS);
    }
}

package io.holdfast.check;

/**
 * The answer to a call.
 *
 * @param status as an HTTP status; 0 for none
 * @param detail what else the participant said; may be empty
 */
public record Reply(int status, String detail) {

    static final int DONE = 200;
    static final int REFUSED = 409;
    static final int ONGOING = 425;

    private static final int MAX_DETAIL_CHARS = 200;

    /** Whether the caller may rely on it. Otherwise the call is repeated. */
    boolean isFinal(Move move) {
        return status == DONE || status == REFUSED && move == Move.TRY;
    }

    /** For the report. */
    String words() {
        return status == 0 ? "no response" : Integer.toString(status);
    }

    /** With all that the participant said. */
    String allWords() {
        String said = detail.length() > MAX_DETAIL_CHARS ? detail.substring(0, MAX_DETAIL_CHARS) + "..." : detail;
        return said.isBlank() ? words() : words() + " (" + said + ")";
    }
}

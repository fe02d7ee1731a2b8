package io.holdfast.check.internal;

import io.holdfast.check.Reply;

/** Interprets the responses of a participant. */
public final class Replies {

    public static final int DONE = 200;
    static final int REFUSED = 409;
    static final int ONGOING = 425;
    private static final int MAX_DETAIL_CHARS = 200;

    private Replies() {
    }

    /** Whether the response ends the retries. */
    static boolean isFinal(Reply reply, Move move) {
        return reply.status() == DONE || reply.status() == REFUSED && move == Move.TRY;
    }

    static String summary(Reply reply) {
        return reply.status() == 0 ? "no response" : Integer.toString(reply.status());
    }

    static String withDetail(Reply reply) {
        String detail = reply.detail();
        String shown = detail.length() > MAX_DETAIL_CHARS ? detail.substring(0, MAX_DETAIL_CHARS) + "..." : detail;
        return shown.isBlank() ? summary(reply) : summary(reply) + " (" + shown + ")";
    }
}

package io.holdfast.protocol.dtm;

import io.holdfast.api.ErrorCode;
import io.holdfast.protocol.CleanText;
import org.jspecify.annotations.Nullable;

/** A request that is refused before anything is stored. The message names the error, the field and the allowed values. */
public final class DtmProblem extends Exception {

    private static final long serialVersionUID = 1L;
    private static final int MAX_SHOWN_CHARS = 80;

    private final ErrorCode code;
    private final @Nullable String allowed;

    public DtmProblem(ErrorCode code, String message, @Nullable String allowed) {
        super(message, null, false, false);
        this.code = code;
        this.allowed = allowed;
    }

    public static DtmProblem field(String name, String value, String allowed) {
        return new DtmProblem(ErrorCode.INVALID, "field " + name + ": " + CleanText.of(value, MAX_SHOWN_CHARS)
                + " is not allowed; allowed: " + allowed, allowed);
    }

    public ErrorCode code() {
        return code;
    }

    public @Nullable String allowed() {
        return allowed;
    }
}

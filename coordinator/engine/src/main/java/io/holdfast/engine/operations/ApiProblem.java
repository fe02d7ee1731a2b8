package io.holdfast.engine.operations;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * An error of the native API: a code, a message and, where possible, the allowed values. Unless the code is
 * {@link ErrorCode#UNKNOWN_OUTCOME}, the request had no effect.
 */
public final class ApiProblem extends RuntimeException {

    private static final long serialVersionUID = 1L;
    private static final int MAX_SHOWN_CHARS = 100;

    private final ErrorCode code;
    private final String said;
    private final @Nullable String allowed;
    private final transient @Nullable Transaction transaction;
    private final transient @Nullable FlowRefusal flowRefusal;

    /** @param transaction the transaction that causes the refusal; null if there is none */
    public ApiProblem(ErrorCode code, String message, @Nullable String allowed, @Nullable Transaction transaction) {
        this(code, message, allowed, transaction, null);
    }

    /** Uses the code {@code overloaded}, because released clients treat an unknown code as an unknown outcome. */
    public ApiProblem(FlowRefusal refusal, String message) {
        this(ErrorCode.OVERLOADED, message, null, null, refusal);
    }

    private ApiProblem(ErrorCode code, String message, @Nullable String allowed, @Nullable Transaction transaction,
            @Nullable FlowRefusal flowRefusal) {
        super(message, null, false, false);
        this.flowRefusal = flowRefusal;
        this.code = code;
        this.said = message;
        this.allowed = allowed;
        this.transaction = transaction;
    }

    /** A field has a value that is not allowed. */
    public static ApiProblem field(String name, String given, String allowed) {
        return new ApiProblem(ErrorCode.INVALID, "field " + name + " is " + given + "; allowed: " + allowed, allowed,
                null);
    }

    /** A field exceeds its limit. */
    public static ApiProblem tooLarge(String name, String given, String allowed) {
        return new ApiProblem(ErrorCode.TOO_LARGE, "field " + name + " has " + given + "; allowed: " + allowed, allowed,
                null);
    }

    /** The request as a whole exceeds its size limit. */
    public static ApiProblem requestTooLarge(int maxBytes) {
        return new ApiProblem(ErrorCode.TOO_LARGE, "the request body is larger than " + maxBytes + " bytes",
                "at most " + maxBytes + " bytes", null);
    }

    /** Classifies the failure of an operation. Returns null for an unexpected exception, which indicates a bug. */
    public static @Nullable ApiProblem from(Throwable failure) {
        Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
        return switch (cause) {
            case ApiProblem problem -> problem;
            case Coordinator.InvalidCursor invalid -> invalidCursor(invalid.cursor());
            case Coordinator.Overloaded overloaded ->
                new ApiProblem(ErrorCode.OVERLOADED, String.valueOf(overloaded.getMessage()), null, null);
            case Coordinator.EngineUnavailable unavailable -> unknownOutcome(String.valueOf(unavailable.getMessage()));
            default -> null;
        };
    }

    /** The request may or may not have taken effect. */
    public static ApiProblem unknownOutcome(String cause) {
        return new ApiProblem(ErrorCode.UNKNOWN_OUTCOME,
                "the outcome is unknown, retry with the same gid: " + cause, null, null);
    }

    static ApiProblem invalidCursor(String cursor) {
        return field("cursor", shown(cursor), "the cursor returned with the previous page, or none for the first page");
    }

    static ApiProblem refused(Reply.Refused refused) {
        return new ApiProblem(refused.code(), refused.message(), null, refused.transaction());
    }

    static ApiProblem notFound(String gid) {
        return new ApiProblem(ErrorCode.NOT_FOUND, "no transaction with gid " + gid, null, null);
    }

    /** An external text in quotes, shortened if it is long. */
    public static String shown(String text) {
        if (text.isEmpty()) {
            return "the empty string";
        }
        String clean = text.codePoints().limit(MAX_SHOWN_CHARS)
                .map(c -> Character.isISOControl(c) || c >= 0xD800 && c <= 0xDFFF ? 0xFFFD : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append).toString();
        return "\"" + clean + (text.length() > MAX_SHOWN_CHARS ? "...\" of " + text.length() + " characters" : "\"");
    }

    public ErrorCode code() {
        return code;
    }

    /** The message. */
    public String said() {
        return said;
    }

    /** Null unless a flow rule caused the error. */
    public @Nullable FlowRefusal flowRefusal() {
        return flowRefusal;
    }

    public @Nullable String allowed() {
        return allowed;
    }

    public @Nullable Transaction transaction() {
        return transaction;
    }
}

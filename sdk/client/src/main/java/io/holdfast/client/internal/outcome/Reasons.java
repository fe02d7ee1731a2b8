package io.holdfast.client.internal.outcome;

import io.holdfast.api.RejectedException;
import io.holdfast.client.OutcomeEvent;
import io.holdfast.client.internal.link.Answer;
import java.sql.SQLException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The reason of a cancel. That of a definite no begins with its code, so that every service can tell. */
public final class Reasons {

    /** The coordinator refuses a longer one, and would cancel nothing. */
    private static final int MAX_CHARS = 1_024;
    private static final int MAX_CAUSES = 20;
    private static final Pattern REJECTED = Pattern.compile("\\[([A-Za-z0-9._-]{1,64})] (.*)", Pattern.DOTALL);
    /** The reason that the coordinator records when a deadline passes. It is stored, and dtm's clients rely on it. */
    private static final Pattern EXPIRED = Pattern.compile("Timeout after [0-9.]+ seconds");

    private Reasons() {
    }

    public static String of(Throwable why) {
        if (why instanceof RejectedException no) {
            return new Answer.Rejected(no.code(), String.valueOf(no.getMessage())).reason();
        }
        String message = why.getMessage();
        if (message != null && message.isBlank() && why.getCause() != null) {
            return of(why.getCause());
        }
        String name = why.getClass().getSimpleName();
        // A message such as "[ERROR] no space" must not look like a definite no.
        return message == null ? name : REJECTED.matcher(message).matches() ? name + ": " + message : message;
    }

    /** As {@link #of(Throwable)}, as long as the coordinator takes it: messages of databases may quote whole statements. */
    public static String toSend(Throwable why) {
        String reason = of(why);
        if (reason.length() <= MAX_CHARS) {
            return reason;
        }
        boolean splitsPair = Character.isHighSurrogate(reason.charAt(MAX_CHARS - 1));
        return reason.substring(0, splitsPair ? MAX_CHARS - 1 : MAX_CHARS);
    }

    /** A failure with the error of the database behind it, which a message such as "JDBC commit failed" omits. */
    public static String withDatabaseError(Throwable failure) {
        String text = failure.toString();
        return causes(failure, SQLException.class).flatMap(cause -> Stream.ofNullable(cause.getMessage())).findFirst()
                .filter(error -> !text.contains(error)).map(error -> text + ": " + error).orElse(text);
    }

    /** The failure and its causes that have a type. */
    public static <X extends Throwable> Stream<X> causes(Throwable failure, Class<X> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).filter(type::isInstance)
                .map(type::cast);
    }

    /** The definite no that a reason tells of; null for any other reason. */
    static @Nullable RejectedException rejection(String reason) {
        Matcher parts = REJECTED.matcher(reason);
        if (!parts.matches()) {
            return null;
        }
        Answer.Rejected no = Answer.Rejected.told(parts.group(1), parts.group(2));
        return new RejectedException(no.code(), no.why());
    }

    /** What a listener is told about a transaction that was cancelled for this reason. */
    public static OutcomeEvent cancellation(String gid, String key, String reason) {
        RejectedException no = rejection(reason);
        if (no != null) {
            return new OutcomeEvent(gid, key, OutcomeEvent.Status.CANCELLED, no.code(),
                    String.valueOf(no.getMessage()));
        }
        return new OutcomeEvent(gid, key,
                EXPIRED.matcher(reason).matches() ? OutcomeEvent.Status.EXPIRED : OutcomeEvent.Status.CANCELLED, "",
                reason);
    }
}

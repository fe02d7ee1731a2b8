package io.holdfast.delivery.participant;

import com.linecorp.armeria.client.InvalidHttpResponseException;
import com.linecorp.armeria.client.InvalidResponseException;
import com.linecorp.armeria.client.UnprocessedRequestException;
import com.linecorp.armeria.common.ClosedSessionException;
import com.linecorp.armeria.common.ContentTooLargeException;
import com.linecorp.armeria.common.ProtocolViolationException;
import com.linecorp.armeria.common.TimeoutException;
import com.linecorp.armeria.common.stream.ClosedStreamException;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.protocol.CleanText;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Converts an exception of the HTTP client to the result of a call. */
final class CallFailure {

    private static final Pattern OF_THE_SYSTEM = Pattern.compile("^.*error\\(-?\\d+\\): |: [^ ]*/[^ ]+$");

    /** The name of a system function or of a nested exception. */
    private static final Pattern JAVA_PREFIX = Pattern.compile("^.*error\\(-?\\d+\\): |\\b[\\w.$]{1,200}Exception: ");

    private CallFailure() {
    }

    static Result.Unknown of(Throwable thrown) {
        Throwable failure = unwrapped(thrown);
        return new Result.Unknown(troubleOf(failure), detail(failure));
    }

    /** The cause inside the wrappers of futures. */
    static Throwable unwrapped(Throwable thrown) {
        Throwable failure = thrown;
        while (failure instanceof CompletionException && failure.getCause() != null) {
            failure = failure.getCause();
        }
        return failure;
    }

    private static Trouble troubleOf(Throwable failure) {
        return switch (failure) {
            case AddressRejected rejected -> Trouble.NOT_ALLOWED;
            case UnknownHostException unknown -> Trouble.NOT_CONNECTED;
            case UnprocessedRequestException unprocessed -> unprocessed.getCause() instanceof TimeoutException
                    ? Trouble.TIMED_OUT
                    : Trouble.NOT_CONNECTED;
            case ConnectException connect -> Trouble.NOT_CONNECTED;
            case TimeoutException timeout -> Trouble.TIMED_OUT;
            case ContentTooLargeException tooLarge -> Trouble.UNEXPECTED_ANSWER;
            case InvalidHttpResponseException invalid -> Trouble.UNEXPECTED_ANSWER;
            case InvalidResponseException invalid -> Trouble.UNEXPECTED_ANSWER;
            case ProtocolViolationException violation -> Trouble.UNEXPECTED_ANSWER;
            case DecoderException decoder -> Trouble.UNEXPECTED_ANSWER;
            // Also after invalid bytes: the client closes the connection.
            case ClosedSessionException closed -> Trouble.CONNECTION_LOST;
            case ClosedStreamException closed -> Trouble.CONNECTION_LOST;
            case IOException io -> Trouble.CONNECTION_LOST;
            default -> Trouble.UNEXPECTED_ANSWER;
        };
    }

    /** Shortens the message: the framework adds the name of a system function, and repeats the address. */
    static String inWords(@Nullable String message) {
        return message == null ? "failed" : OF_THE_SYSTEM.matcher(message).replaceAll("");
    }

    private static String detail(Throwable failure) {
        if (failure instanceof ContentTooLargeException) {
            return "the response is larger than " + HttpParticipants.MAX_RESPONSE_BYTES + " bytes";
        }
        Throwable cause = failure instanceof UnprocessedRequestException && failure.getCause() != null
                ? failure.getCause()
                : failure;
        String message = cause.getMessage();
        if (cause instanceof ConnectException && message != null) {
            return CleanText.of("no connection: " + inWords(message), Interpretation.MAX_DETAIL_CHARS);
        }
        String text = cause instanceof AddressRejected && message != null
                ? message
                : describe(cause, troubleOf(failure))
                        + (message == null ? "" : ": " + JAVA_PREFIX.matcher(message).replaceAll(""));
        return CleanText.of(text, Interpretation.MAX_DETAIL_CHARS);
    }

    private static String describe(Throwable cause, Trouble trouble) {
        if (cause instanceof UnknownHostException) {
            return "unknown host";
        }
        if (cause instanceof SSLException) {
            return "TLS failed";
        }
        return switch (trouble) {
            case NOT_CONNECTED -> "no connection";
            case TIMED_OUT -> "response timed out";
            case CONNECTION_LOST -> "connection lost";
            case UNEXPECTED_ANSWER, NOT_ALLOWED, NO_BODY, WORKER_LOST -> "no valid response";
        };
    }
}

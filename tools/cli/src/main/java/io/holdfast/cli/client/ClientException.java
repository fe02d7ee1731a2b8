package io.holdfast.cli.client;

import io.holdfast.api.ErrorCode;
import io.holdfast.runtime.process.ShellText;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;

/** A server did not do what the client asked. The message is complete by itself and safe to print on a terminal. */
public final class ClientException extends Exception {

    private static final long serialVersionUID = 1L;
    private static final int NONE = -1;
    private static final int NO_ANSWER = 0;
    private static final int NOT_FOUND = 404;

    private final int status;
    private final String code;

    private ClientException(int status, String message, Throwable cause) {
        super(ShellText.oneLine(message), cause);
        this.status = status;
        this.code = "";
    }

    public ClientException(String message) {
        this(NONE, "", message);
    }

    /** @param cause what happened; the message repeats it */
    public ClientException(String message, ClientException cause) {
        this(NONE, message, cause);
    }

    /** @param code the server's error code; empty if it sent none */
    ClientException(int status, String code, String message) {
        super(ShellText.oneLine(message));
        this.status = status;
        this.code = code;
    }

    static ClientException noAnswer(String message, Throwable cause) {
        return new ClientException(NO_ANSWER, message, cause);
    }

    /** Whether there was no answer. */
    public boolean isNoAnswer() {
        return status == NO_ANSWER;
    }

    /**
     * Whether the outcome is unknown: the request may have reached the server, which has not answered or does not know the outcome either.
     */
    public boolean mayHaveBeenDone() {
        return hasCode(ErrorCode.UNKNOWN_OUTCOME) || isNoAnswer()
                && !(getCause() instanceof ConnectException || getCause() instanceof HttpConnectTimeoutException);
    }

    /** Adds advice on how to find out, if the outcome is unknown. */
    public ClientException adviseIfUnknown(String advice) {
        return mayHaveBeenDone() ? new ClientException(getMessage() + ". " + advice, this) : this;
    }

    public boolean hasCode(ErrorCode expected) {
        return code.equals(expected.wireName());
    }

    /** Whether the server answered "not found". */
    public boolean isNotFound() {
        return status == NOT_FOUND;
    }

    /** The server's error code; empty if it sent none. */
    public String code() {
        return code;
    }
}

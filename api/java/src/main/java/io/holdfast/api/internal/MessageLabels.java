package io.holdfast.api.internal;

/** The labels with which the SDK describes a message to the coordinator. Unlike new request fields, earlier servers accept them. */
public final class MessageLabels {

    /** Is {@code true} if the message follows work that a refusal could no longer roll back. */
    public static final String AFTER_COMMIT = "holdfast.after-commit";

    private MessageLabels() {
    }
}

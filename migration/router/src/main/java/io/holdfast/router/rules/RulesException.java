package io.holdfast.router.rules;

/** Thrown for an invalid rules document. The message gives the line, the field and the allowed values. */
public final class RulesException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    RulesException(long line, String field, String problem) {
        super("line " + line + (field.isEmpty() ? "" : ", " + field) + ": " + problem);
    }
}

package io.holdfast.router.rules;

/** A document of rules is refused. The message names the line, the field and what is allowed. */
public final class RulesException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    RulesException(long line, String field, String problem) {
        super("line " + line + (field.isEmpty() ? "" : ", " + field) + ": " + problem);
    }
}

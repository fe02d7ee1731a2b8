package io.holdfast.agent.statement;

/** The agent cannot show that the client locks and undoes what a statement does. The message says what to change. */
final class Unverifiable extends RuntimeException {

    Unverifiable(String reason) {
        super(reason);
    }

    static void require(boolean condition, String reason) {
        if (!condition) {
            throw new Unverifiable(reason);
        }
    }
}

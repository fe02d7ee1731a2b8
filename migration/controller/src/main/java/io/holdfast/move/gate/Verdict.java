package io.holdfast.move.gate;

/**
 * What a gate says.
 *
 * @param text one sentence for people
 */
public record Verdict(String gate, Level level, String text) {

    /** Returns whether transactions are stuck or split, which also rules out starting or finishing a migration. */
    public boolean reportsIncompleteWork() {
        return level != Level.GOOD && (gate.equals(GateRules.BACKLOG) || gate.equals(GateRules.SPLIT));
    }

    /** From harmless to bad. */
    public enum Level {
        /** It is met. */
        GOOD,
        /** Nothing advances, and nothing goes back. */
        WAIT,
        /** The new side gets nothing more if it stays so for two windows. */
        BAD,
        /** The new side gets nothing more. */
        BAD_AT_ONCE
    }
}

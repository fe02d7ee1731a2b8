package io.holdfast.tests.generated;

/** A difference between the model and what a program has done. */
record Mismatch(Program program, Type type, String detail) {

    /** In the order in which they are reported. */
    enum Type {
        /** The business data does not match the outcome, or a message is lost, altered or repeated. */
        WRONG_DATA,
        /** The caller was told one decision and the coordinator has another, or a transaction was confirmed that must not be. */
        WRONG_OUTCOME,
        /** A transaction does not finish. */
        UNFINISHED,
        /** Nothing in the program explains the cancel. A timeout under load or a restart may, so it counts only if it recurs. */
        NEEDLESS_CANCEL
    }

    @Override
    public String toString() {
        return "seed " + program.seed() + ", " + ProgramText.words(type) + ": " + detail;
    }
}

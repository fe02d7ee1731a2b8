package io.holdfast.check;

import io.holdfast.api.Mode;
import io.holdfast.check.internal.Move;
import java.util.Arrays;
import java.util.List;

/** The rules that every participant must follow. */
public enum Rule {
    R1("%2$s commits the reservation made by %1$s",
            "An uncommitted reservation blocks the resource, and a released one can be sold twice: #the-calls"),
    R2("%3$s restores exactly what %1$s took",
            "Restoring too little loses resources, and restoring too much oversells them: #the-calls"),
    R3("%1$s is idempotent", "Calls can be duplicated. Record the branch in the database transaction that changes"
            + " the amounts: #the-fence"),
    R4("%2$s is idempotent", "The coordinator retries until it receives a response. Record the %2$s: #the-fence"),
    R5("%3$s is idempotent", "The coordinator retries until it receives a response. Record the %3$s: #the-fence"),
    R6("%3$s without a preceding %1$s succeeds and changes nothing",
            "The %1$s can be lost or delayed, and the %3$s is retried until it succeeds: #what-arrives"),
    R7("%1$s after %3$s is rejected and reserves nothing",
            "No call will ever release this reservation. Record the %3$s: #the-fence"),
    R8("Concurrent calls are serialized",
            "Make the second call wait for the row lock of the first: #the-fence"),
    R9("A rejected %1$s has no effect", "Roll back all changes, and make the subsequent %3$s succeed: #the-fence"),
    R10("Calls are atomic despite a crash or a lost response",
            "Write the amounts and the fence row in one database transaction, then respond: #the-fence"),
    R11("Branches and transactions are independent of each other",
            "Key the fence row by both gid and branch_id, and change only what the branch itself reserved:"
                    + " #the-calls"),
    R12("The invariant holds after every call", "Change all amounts of a call in one database transaction: #the-fence");

    private final String title;
    private final String advice;

    Rule(String title, String advice) {
        this.title = title;
        this.advice = advice;
    }

    /** The rules for transactions of this mode. */
    static List<Rule> of(Mode mode) {
        return Arrays.stream(values()).filter(rule -> mode == Mode.TCC || rule != R1 && rule != R4).toList();
    }

    /** Returns the rule as one line, using the operation names of the given mode. */
    public String title(Mode mode) {
        return inWordsOf(mode, title);
    }

    /** Returns the rationale, the suggested fix and a link to the manual. */
    public String advice(Mode mode) {
        return inWordsOf(mode, advice).replace(": #", ": docs/guides/participants.md#");
    }

    private static String inWordsOf(Mode mode, String text) {
        return String.format(text, Move.TRY.word(mode), Move.CONFIRM.word(mode), Move.CANCEL.word(mode));
    }
}

package io.holdfast.check;

import io.holdfast.api.Mode;
import java.util.Arrays;
import java.util.List;

/** What a participant has to keep. */
public enum Rule {
    R1("A %2$s makes the hold of its %1$s final",
            "A hold that stays is never free again, and one that is given back is sold twice: #the-calls"),
    R2("A %3$s gives back all that its %1$s has taken",
            "What is missing stays lost, what is too much is sold twice: #the-calls"),
    R3("A repeated %1$s acts once", "Networks repeat calls. Remember the branch in the transaction that changes the"
            + " amounts: #the-fence"),
    R4("A repeated %2$s acts once", "The coordinator calls until it has an answer. Remember the %2$s: #the-fence"),
    R5("A repeated %3$s acts once", "The coordinator calls until it has an answer. Remember the %3$s: #the-fence"),
    R6("A %3$s without its %1$s succeeds and changes nothing",
            "The %1$s was lost or is late, and the %3$s is repeated until it succeeds: #what-arrives"),
    R7("A %1$s after its %3$s is refused and holds nothing",
            "No call will ever release this hold. Remember the %3$s: #the-fence"),
    R8("Two calls at once act as one after the other",
            "Let the second call wait for the row of the first one: #the-fence"),
    R9("A rejected %1$s leaves nothing", "Roll back everything, and let the %3$s that follows succeed: #the-fence"),
    R10("A crash or a lost answer leaves all or nothing",
            "Write the amounts and the mark of the branch in one database transaction, then answer: #the-fence"),
    R11("Branches and transactions do not touch each other",
            "The key of the mark is gid and branch_id together, and a call moves only what its own branch holds:"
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

    /** What it says. */
    public String title(Mode mode) {
        return inWordsOf(mode, title);
    }

    /** Why it matters, what to do, and where to read about it. */
    public String advice(Mode mode) {
        return inWordsOf(mode, advice).replace(": #", ": docs/guides/participants.md#");
    }

    private static String inWordsOf(Mode mode, String text) {
        return String.format(text, Move.TRY.word(mode), Move.CONFIRM.word(mode), Move.CANCEL.word(mode));
    }
}

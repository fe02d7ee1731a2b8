package io.holdfast.check;

/** What happens to a call on its way. */
public enum Manner {
    /** It is answered. */
    HEARD(""),
    /** The caller is gone before the answer comes. */
    UNHEARD(", response lost"),
    /** The participant dies before it commits. */
    CRASHED(", crash before the commit");

    private final String words;

    Manner(String words) {
        this.words = words;
    }

    /** For the report, behind the name of the call. */
    String words() {
        return words;
    }
}

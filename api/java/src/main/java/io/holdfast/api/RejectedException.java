package io.holdfast.api;

/**
 * A definite no of a {@link Try} or an {@link Action}, for example because something is sold out. The transaction is cancelled, and its
 * caller gets this exception, whichever service has thrown it.
 */
public final class RejectedException extends RuntimeException {

    /** The longest {@link #code}. */
    public static final int MAX_CODE_CHARS = 64;

    private static final long serialVersionUID = 1L;

    private final String code;

    /** @param why for people */
    public RejectedException(String why) {
        this("", why);
    }

    /**
     * @param code for programs: up to {@value #MAX_CODE_CHARS} letters, digits and . _ -
     * @param why  for people
     * @throws IllegalArgumentException if the code has other characters
     */
    public RejectedException(String code, String why) {
        super(why);
        if (code.length() > MAX_CODE_CHARS || !code.chars().allMatch(RejectedException::isAllowed)) {
            throw new IllegalArgumentException("code \"" + code + "\"; allowed: up to " + MAX_CODE_CHARS
                    + " letters, digits and . _ -");
        }
        this.code = code;
    }

    private static boolean isAllowed(int c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '_' || c == '-';
    }

    /** The reason for programs; empty if there is none. */
    public String code() {
        return code;
    }
}

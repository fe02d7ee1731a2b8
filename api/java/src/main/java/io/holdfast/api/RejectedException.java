package io.holdfast.api;

/**
 * Thrown by a {@link Try} or an {@link Action} to reject a call for a business reason, such as insufficient stock. The transaction is
 * cancelled, and the caller receives this exception even if the participant runs in another service.
 */
public final class RejectedException extends RuntimeException {

    /** The maximum length of {@link #code}, in characters. */
    public static final int MAX_CODE_CHARS = 64;

    private static final long serialVersionUID = 1L;

    private final String code;

    /** Creates a rejection with a human-readable message and no code. */
    public RejectedException(String why) {
        this("", why);
    }

    /**
     * Creates a rejection with a code.
     *
     * @param code a machine-readable reason of up to {@value #MAX_CODE_CHARS} characters from {@code A-Z a-z 0-9 . _ -}
     * @param why a human-readable message
     * @throws IllegalArgumentException if the code is too long or contains other characters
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

    /** Returns the machine-readable reason, or an empty string if there is none. */
    public String code() {
        return code;
    }
}

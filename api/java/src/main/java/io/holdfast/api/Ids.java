package io.holdfast.api;

import java.util.Locale;

/**
 * Validates the IDs of new transactions and branches. A valid ID can be stored, queried, displayed and sent to any participant. IDs that
 * are already stored are not validated again. Thread-safe.
 */
public final class Ids {

    /** The maximum length of an ID, in UTF-16 code units. */
    public static final int MAX_CHARS = 128;

    private Ids() {
    }

    /**
     * Validates a branch ID.
     *
     * @return an error message to append to the field name, or an empty string if the ID is valid
     */
    public static String problem(String id) {
        if (id.isEmpty() || id.length() > MAX_CHARS) {
            return "has " + id.length() + " characters; allowed: 1 to " + MAX_CHARS;
        }
        // Collations that pad with spaces treat "a" and "a " as the same id.
        if (id.charAt(0) == ' ' || id.charAt(id.length() - 1) == ' ') {
            return "begins or ends with a space; allowed: spaces between other characters";
        }
        if (isPlain(id)) {
            return "";
        }
        // Decoders replace unreadable bytes by U+FFFD, so two different ids could become one.
        return id.codePoints()
                .filter(point -> Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE
                        || point == 0xFFFD)
                .mapToObj(point -> String.format(Locale.ROOT,
                        "contains U+%04X; allowed: valid Unicode without control characters", point))
                .findFirst().orElse("");
    }

    /** Validates a gid like {@link #problem}. It also rejects relative path segments, because gids appear in URL paths. */
    public static String gidProblem(String gid) {
        String problem = problem(gid);
        return problem.isEmpty() && leadsUpwards(gid)
                ? "is \".\" or has \"..\" between slashes; allowed: an id without relative path segments"
                : problem;
    }

    /** Nearly every id is visible ASCII, and each request has some. */
    private static boolean isPlain(String id) {
        for (int i = 0; i < id.length(); i++) {
            if (id.charAt(i) < ' ' || id.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    private static boolean leadsUpwards(String gid) {
        return gid.equals(".") || gid.contains("..") && ("/" + gid.replace('\\', '/') + "/").contains("/../");
    }
}

package io.holdfast.api;

import java.util.Locale;

/**
 * The rule for ids of new transactions and branches. An id that follows it can be stored, queried, shown, typed and
 * sent to every participant. The rule never refuses an id that is already stored.
 */
public final class Ids {

    /** The longest id, in UTF-16 units. */
    public static final int MAX_CHARS = 128;

    private Ids() {
    }

    /**
     * What is wrong with the id of a branch.
     *
     * @return the rest of a sentence that begins with the name of the field, and what is allowed; empty if the id is right
     */
    public static String problem(String id) {
        if (id.isEmpty() || id.length() > MAX_CHARS) {
            return "has " + id.length() + " characters; allowed: 1 to " + MAX_CHARS;
        }
        // Collations that pad with spaces treat "a" and "a " as the same id.
        if (id.charAt(0) == ' ' || id.charAt(id.length() - 1) == ' ') {
            return "begins or ends with a space; allowed: inside only";
        }
        if (isPlain(id)) {
            return "";
        }
        // Decoders replace unreadable bytes by U+FFFD, so two different ids could become one.
        return id.codePoints()
                .filter(point -> Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE
                        || point == 0xFFFD)
                .mapToObj(point -> String.format(Locale.ROOT,
                        "contains U+%04X; allowed: no control characters and no broken Unicode", point))
                .findFirst().orElse("");
    }

    /**
     * What is wrong with the id of a transaction: as {@link #problem}, and it must not look like a path to a parent
     * directory. It is part of the paths of requests, where programs resolve or refuse that.
     */
    public static String gidProblem(String gid) {
        String problem = problem(gid);
        return problem.isEmpty() && leadsUpwards(gid)
                ? "is \".\" or has \"..\" between slashes; allowed: anything else there"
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

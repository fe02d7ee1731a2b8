package io.holdfast.engine.operations;

import java.util.regex.Pattern;

/**
 * Accepts the host names that the system's resolver accepts. The rules of DNS are stricter, but names also come from hosts files and from
 * the name servers of containers: ids that begin with a digit, underscores anywhere, labels of 64 characters.
 */
public final class HostName {

    private static final int MAX_CHARS = 253;
    private static final Pattern NAME = Pattern.compile("(?!-)[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*\\.?");
    /** Resolvers read such a name as an IPv4 address in an unusual notation, or as a wrong address. */
    private static final Pattern ONLY_NUMBERS = Pattern
            .compile("(\\d+|0[xX][0-9a-fA-F]*)(\\.(\\d+|0[xX][0-9a-fA-F]*))*\\.?");
    /** A number with so many digits is too large for an address; it can be the id of a container without letters. */
    private static final Pattern LONG_NUMBER = Pattern.compile("[1-9]\\d{11,}");

    private HostName() {
    }

    public static boolean isValid(String text) {
        return text.length() <= (text.endsWith(".") ? MAX_CHARS + 1 : MAX_CHARS) && NAME.matcher(text).matches()
                && (!ONLY_NUMBERS.matcher(text).matches() || LONG_NUMBER.matcher(text).matches());
    }
}

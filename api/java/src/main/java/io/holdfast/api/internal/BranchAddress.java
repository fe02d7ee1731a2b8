package io.holdfast.api.internal;

import org.jspecify.annotations.Nullable;

/**
 * The address of a branch that a connected service runs: {@code branch:NAME[@FENCE][~ORIGIN][/ROUTE]}. A missing part is the empty
 * string. Name and fence select the instances that receive the calls. The coordinator only records origin and route, and passes them to
 * the participant.
 *
 * @param name   1 to 64 characters of {@code a-z 0-9 . -}, starting with a letter
 * @param fence  identifies the database of the participant; like the other parts, up to 64 characters of {@code a-z 0-9 -}
 * @param origin identifies where the call comes from
 * @param route  identifies the target of a routing data source
 */
public record BranchAddress(String name, String fence, String origin, String route) {

    /** The syntax, for error messages. */
    public static final String SYNTAX = "branch:NAME[@FENCE][~ORIGIN][/ROUTE], each part with 1 to 64 characters of"
            + " a-z 0-9 -; the name starts with a letter and may contain dots";

    /** The fence of a participant that has none. It keeps phase 2 from an instance with a fence, which would find nothing to undo. */
    public static final String NO_FENCE = "none";

    /** The name of the branch that checks whether a sender has committed. It is the first step of every Java message. */
    public static final String COMMIT_CHECK = "holdfast-commit";

    private static final String SCHEME = "branch:";
    private static final int MAX_PART_LENGTH = 64;

    /** @throws IllegalArgumentException if a part is malformed */
    public BranchAddress {
        if (!isName(name) || !isPart(fence, false) || !isPart(origin, false) || !isPart(route, false)) {
            throw malformed(text(name, fence, origin, route));
        }
    }

    /** An address without origin and route. */
    public BranchAddress(String name, String fence) {
        this(name, fence, "", "");
    }

    /** Whether the text starts with {@code branch:}. It may still be malformed. */
    public static boolean hasScheme(String text) {
        return text.startsWith(SCHEME);
    }

    /** Whether the text is a branch address that depends on a routing data source. */
    public static boolean hasOriginOrRoute(String text) {
        return hasScheme(text) && (text.indexOf('~') >= 0 || text.indexOf('/') >= 0);
    }

    /** @throws IllegalArgumentException if the text is not a branch address */
    public static BranchAddress parse(String text) {
        BranchAddress address = tryParse(text);
        if (address == null) {
            throw malformed(text);
        }
        return address;
    }

    /** Returns null if the text is not a branch address. */
    public static @Nullable BranchAddress tryParse(String text) {
        if (!hasScheme(text)) {
            return null;
        }
        int routeAt = indexBefore(text, '/', text.length());
        int originAt = indexBefore(text, '~', routeAt);
        int fenceAt = indexBefore(text, '@', originAt);
        if (fenceAt + 1 == originAt || originAt + 1 == routeAt || routeAt + 1 == text.length()) {
            return null;
        }
        try {
            return new BranchAddress(text.substring(SCHEME.length(), fenceAt), part(text, fenceAt, originAt),
                    part(text, originAt, routeAt), part(text, routeAt, text.length()));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Whether it is known that a fence skips repeated calls. */
    public boolean isFenced() {
        return !fence.isEmpty() && !fence.equals(NO_FENCE);
    }

    /** Name and fence: the parts that select instances. */
    public BranchAddress target() {
        return origin.isEmpty() && route.isEmpty() ? this : new BranchAddress(name, fence);
    }

    public BranchAddress withFence(String value) {
        return new BranchAddress(name, value, origin, route);
    }

    public BranchAddress withOrigin(String value) {
        return new BranchAddress(name, fence, value, route);
    }

    public BranchAddress withRoute(String value) {
        return new BranchAddress(name, fence, origin, value);
    }

    /**
     * This address with its missing parts taken from {@code other}. Nothing is taken from an address with another name or another fence,
     * because its parts describe another database.
     */
    public BranchAddress completedBy(BranchAddress other) {
        if (!name.equals(other.name) || !fence.isEmpty() && !other.fence.isEmpty() && !fence.equals(other.fence)) {
            return this;
        }
        return new BranchAddress(name, fence.isEmpty() ? other.fence : fence, origin.isEmpty() ? other.origin : origin,
                route.isEmpty() ? other.route : route);
    }

    /** Whether this address has every part of {@code other}, and possibly more. */
    public boolean includes(BranchAddress other) {
        return other.completedBy(this).equals(this);
    }

    @Override
    public String toString() {
        return text(name, fence, origin, route);
    }

    private static String text(String name, String fence, String origin, String route) {
        return SCHEME + name + (fence.isEmpty() ? "" : "@" + fence) + (origin.isEmpty() ? "" : "~" + origin)
                + (route.isEmpty() ? "" : "/" + route);
    }

    private static int indexBefore(String text, char separator, int end) {
        int index = text.indexOf(separator);
        return index < 0 ? end : Math.min(index, end);
    }

    private static String part(String text, int separatorAt, int end) {
        return separatorAt == end ? "" : text.substring(separatorAt + 1, end);
    }

    private static boolean isName(String name) {
        return !name.isEmpty() && name.charAt(0) >= 'a' && isPart(name, true);
    }

    private static boolean isPart(String part, boolean allowsDots) {
        for (int i = 0; i < part.length(); i++) {
            char c = part.charAt(i);
            if (!(c >= 'a' && c <= 'z' || c >= '0' && c <= '9' || c == '-' || allowsDots && c == '.')) {
                return false;
            }
        }
        return part.length() <= MAX_PART_LENGTH;
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException("address \"" + text + "\" is malformed; allowed: " + SYNTAX);
    }
}

package io.holdfast.api.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of an action that the coordinator performs itself, by sending the payload as a signal: {@code signal:?to=GID&name=NAME[&id=ID]}.
 *
 * @param id empty to derive it from the action
 */
public record SignalAddress(String gid, String name, String id) {

    /** Leaves room for a prefix in the name of a step. */
    public static final int MAX_NAME_CHARS = 100;
    public static final int MAX_PAYLOAD_BYTES = 64 << 10;

    private static final String PREFIX = "signal:?";
    private static final String VALUE = "((?:[\\w.*+-]|%\\p{XDigit}{2})++)";
    private static final Pattern SYNTAX = Pattern
            .compile(Pattern.quote(PREFIX) + "to=" + VALUE + "&name=" + VALUE + "(?:&id=" + VALUE + ")?");

    /** Returns null if the text is not a signal address. */
    public static @Nullable SignalAddress tryParse(String text) {
        Matcher parts = text.startsWith(PREFIX) ? SYNTAX.matcher(text) : null;
        return parts == null || !parts.matches()
                ? null
                : new SignalAddress(URLDecoder.decode(parts.group(1), UTF_8), URLDecoder.decode(parts.group(2), UTF_8),
                        parts.group(3) == null ? "" : URLDecoder.decode(parts.group(3), UTF_8));
    }

    @Override
    public String toString() {
        return PREFIX + "to=" + URLEncoder.encode(gid, UTF_8) + "&name=" + URLEncoder.encode(name, UTF_8)
                + (id.isEmpty() ? "" : "&id=" + URLEncoder.encode(id, UTF_8));
    }
}

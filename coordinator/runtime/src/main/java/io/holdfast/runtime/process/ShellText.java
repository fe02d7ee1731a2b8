package io.holdfast.runtime.process;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Makes external text safe for a terminal and for a shell command. */
public final class ShellText {

    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_.:/@%+=,-]+");

    private ShellText() {
    }

    /** Quotes the text so that a shell reads it as one word. */
    public static String quoted(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /**
     * Quotes an argument of our command line without changing its value, and escapes characters that are unsafe on a terminal.
     */
    public static String argument(String word) {
        if (word.equals(oneLine(word))) {
            return quoted(word);
        }
        StringBuilder escaped = new StringBuilder("$'");
        word.codePoints().forEach(c -> {
            String one = Character.toString(c);
            if (c == '\\' || c == '\'') {
                escaped.append('\\').append(one);
            } else if (c == ' ' || one.equals(oneLine(one))) {
                escaped.append(one);
            } else {
                for (byte b : one.getBytes(StandardCharsets.UTF_8)) {
                    escaped.append("\\x").append(HexFormat.of().toHexDigits(b));
                }
            }
        });
        return escaped.append('\'').toString();
    }

    /** Returns one line without control and format characters, which could change the terminal or the direction of the text. */
    public static String oneLine(String text) {
        StringBuilder line = new StringBuilder(text.length());
        text.codePoints().map(c -> Character.isWhitespace(c) ? ' ' : c)
                .filter(c -> !Character.isISOControl(c) && Character.getType(c) != Character.FORMAT)
                .forEach(line::appendCodePoint);
        return line.toString();
    }
}

package io.holdfast.api.internal;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Encodes ids in the headers of participant calls. The client sends Try and the coordinator sends the rest, so both must agree. */
public final class HeaderValues {

    private HeaderValues() {
    }

    /** Encodes a header value: visible ASCII stays as it is, everything else and the percent sign becomes %XX of its UTF-8 bytes. */
    public static String headerValue(String text) {
        if (isPlain(text)) {
            return text;
        }
        StringBuilder value = new StringBuilder(text.length());
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            if (isPlain((char) b)) {
                value.append((char) b);
            } else {
                value.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return value.toString();
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!isPlain(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlain(char c) {
        return c > ' ' && c < 0x7f && c != '%';
    }
}

package io.holdfast.files;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Small text files whose last line is the checksum of the lines before it. Their characters are those of ISO 8859-1. */
public final class SummedText {

    private static final String LAST_LINE = "crc32c=";

    private SummedText() {
    }

    /** The content of the file for {@code text}, which ends with a line break. */
    public static byte[] bytes(String text) {
        return summed(text).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** The text in the content of a file; null if the checksum does not match or is missing. */
    public static @Nullable String text(String content) {
        int lastLine = content.lastIndexOf(LAST_LINE);
        if (lastLine < 0) {
            return null;
        }
        String text = content.substring(0, lastLine);
        return summed(text).equals(content) ? text : null;
    }

    private static String summed(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return text + LAST_LINE + HexFormat.of().toHexDigits(crc.getValue(), 8) + "\n";
    }
}

package io.holdfast.delivery.participant;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of an answer as UTF-8, regardless of its declared character set: the words that matter are ASCII. Some servers compress
 * the body although this was not requested, and others declare a compression that they do not use.
 */
final class AnswerText {

    /** Compressions that exist and are not supported here. */
    private static final Set<String> UNREADABLE = Set.of("br", "zstd", "deflate", "compress", "x-compress");
    private static final int GZIP_MAGIC = 0x1f8b;

    private AnswerText() {
    }

    /** The text; null if it cannot be read. */
    static @Nullable String of(HttpAnswer answer) {
        byte[] body = answer.body();
        // No text begins with these bytes, so the header can be ignored.
        if (body.length > 2 && ((body[0] & 0xff) << 8 | body[1] & 0xff) == GZIP_MAGIC) {
            return unpacked(body);
        }
        String coding = answer.coding().strip().toLowerCase(Locale.ROOT);
        return body.length > 0 && UNREADABLE.contains(coding) ? null : new String(body, StandardCharsets.UTF_8);
    }

    private static @Nullable String unpacked(byte[] body) {
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(body))) {
            byte[] text = in.readNBytes(HttpParticipants.MAX_RESPONSE_BYTES + 1);
            return text.length > HttpParticipants.MAX_RESPONSE_BYTES ? null : new String(text, StandardCharsets.UTF_8);
        } catch (IOException e) {
            return null;
        }
    }
}

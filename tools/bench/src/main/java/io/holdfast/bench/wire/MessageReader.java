package io.holdfast.bench.wire;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads HTTP/1.1 messages from one connection: no pipelining, and a body only with a content length. */
final class MessageReader {

    private static final int MAX_BODY_BYTES = 4 << 20;
    private static final int FIRST_BUFFER_BYTES = 8_192;
    private static final String LENGTH_HEADER = "\ncontent-length:";

    private final InputStream in;
    private byte[] buffer = new byte[FIRST_BUFFER_BYTES];
    private int filled;

    /**
     * A message.
     *
     * @param hasLength whether it names the length of its body
     */
    record Message(String head, boolean hasLength, String body) {}

    MessageReader(InputStream in) {
        this.in = in;
    }

    /** Null if the other side has closed the connection. */
    @Nullable
    Message next() throws IOException {
        filled = 0;
        int bodyAt = readHead();
        if (bodyAt < 0) {
            return null;
        }
        String head = new String(buffer, 0, bodyAt, StandardCharsets.ISO_8859_1);
        String lower = head.toLowerCase(Locale.ROOT);
        int at = lower.indexOf(LENGTH_HEADER);
        int length = at < 0
                ? 0
                : Integer.parseInt(lower.substring(at + LENGTH_HEADER.length(), lower.indexOf('\r', at + 1)).strip());
        if (length > MAX_BODY_BYTES) {
            throw new IOException(
                    "a message of " + length + " bytes exceeds the limit of " + MAX_BODY_BYTES + " bytes");
        }
        while (filled < bodyAt + length) {
            if (!readMore(bodyAt + length)) {
                return null;
            }
        }
        return new Message(head, at >= 0, new String(buffer, bodyAt, length, StandardCharsets.UTF_8));
    }

    /** Returns the position of the body; negative at the end of the connection. */
    private int readHead() throws IOException {
        for (int seen = 0;; seen = Math.max(0, filled - 3)) {
            if (!readMore(filled + 1)) {
                return -1;
            }
            for (int i = seen; i + 3 < filled; i++) {
                if (buffer[i] == '\r' && buffer[i + 1] == '\n' && buffer[i + 2] == '\r' && buffer[i + 3] == '\n') {
                    return i + 4;
                }
            }
        }
    }

    private boolean readMore(int needed) throws IOException {
        if (needed > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(needed, 2 * buffer.length));
        }
        int read = in.read(buffer, filled, buffer.length - filled);
        filled += Math.max(0, read);
        return read >= 0;
    }
}

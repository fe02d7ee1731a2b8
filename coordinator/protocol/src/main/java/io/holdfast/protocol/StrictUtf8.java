package io.holdfast.protocol;

import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Reads UTF-8 strictly. Invalid bytes must not become replacement characters: two different ids could become equal, and a payload could
 * change.
 */
public final class StrictUtf8 {

    private StrictUtf8() {
    }

    /** Reads text, and fails with {@link java.nio.charset.CharacterCodingException} on invalid bytes. */
    public static Reader reader(byte[] bytes) {
        return new InputStreamReader(new ByteArrayInputStream(bytes), StandardCharsets.UTF_8.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT).onUnmappableCharacter(CodingErrorAction.REPORT));
    }
}

package io.holdfast.engine.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;

/** Reads the delay of a message under rules 2 to 4, which store it only in the custom data, as {@code {"delay":SECONDS}}. */
public final class LegacyDelay {

    private static final JsonFactory JSON = JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private LegacyDelay() {
    }

    /** Returns 0 if the custom data has no delay or is not a JSON object. */
    public static long millis(String customData) {
        try (JsonParser parser = JSON.createParser(customData)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return 0;
            }
            long seconds = 0;
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                JsonToken value = parser.nextToken();
                if (name.equals("delay")) {
                    seconds = value == JsonToken.VALUE_NUMBER_INT ? parser.getIntValue() : 0;
                }
                parser.skipChildren();
            }
            return parser.nextToken() == null ? seconds * 1_000 : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}

package io.holdfast.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** JSON of requests, responses and the output of commands. */
public final class Json {

    /** Thread-safe. */
    public static final JsonMapper MAPPER = new JsonMapper();

    private Json() {
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** One line of ASCII, which terminals and programs read correctly in any encoding. */
    public static String line(JsonNode json) {
        return ascii(json, MAPPER.writer());
    }

    /** Like {@link #line}, with line breaks. */
    public static String indented(JsonNode json) {
        return ascii(json, MAPPER.writerWithDefaultPrettyPrinter());
    }

    private static String ascii(JsonNode json, ObjectWriter writer) {
        try {
            // Jackson leaves DEL as it is, which JSON allows.
            return writer.with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(json).replace("\u007f", "\\u007f");
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a JSON tree could not be written", e);
        }
    }
}

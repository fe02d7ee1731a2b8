package io.holdfast.migration.json;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.protocol.Answers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Maps records to and from JSON. Reading ignores unknown fields, preserves the precision of numbers, and turns a missing or null string
 * or list into an empty one, because dtm omits empty values. Thread-safe.
 */
public final class JsonCodec {

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .withConfigOverride(List.class, list -> list.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)))
            .addModule(new SimpleModule().addDeserializer(String.class, new AnyValueAsString())).build();

    private JsonCodec() {
    }

    /** @throws IOException if the text is not a JSON object of the expected shape */
    public static <T extends Record> T read(String text, Class<T> type) throws IOException {
        return MAPPER.treeToValue(readObject(text), type);
    }

    /** @throws IOException if the text is not a JSON object */
    public static JsonNode readObject(String text) throws IOException {
        JsonNode tree = MAPPER.readTree(text);
        if (!tree.isObject()) {
            throw new IOException("expected a JSON object");
        }
        return tree;
    }

    /** Returns any value as it is read into a string field; empty if it is missing or null. */
    public static String text(JsonNode value) throws IOException {
        return value.isMissingNode() || value.isNull() ? "" : MAPPER.treeToValue(value, String.class);
    }

    /** Reads a record with lowercase field names as dtm does: top-level keys match in any case, and the last non-null value wins. */
    public static <T extends Record> T readIgnoringCase(String text, Class<T> type) throws IOException {
        ObjectNode fields = MAPPER.createObjectNode();
        try (JsonParser parser = MAPPER.createParser(text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("expected a JSON object");
            }
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                if (parser.nextToken() != JsonToken.VALUE_NULL) {
                    fields.set(name.toLowerCase(Locale.ROOT), MAPPER.readTree(parser));
                }
            }
        }
        return MAPPER.treeToValue(fields, type);
    }

    /** Serializes a record, or a map whose keys are data. */
    public static String write(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Converts a record into nested maps and lists. */
    public static Map<String, Object> toMap(Record value) {
        return MAPPER.convertValue(value, new TypeReference<>() {
        });
    }

    /** Callers send IDs as numbers or objects too. Journal keys are hashes of this text, so its form must not change. */
    private static final class AnyValueAsString extends JsonDeserializer<String> {
        @Override
        public String deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return parser.currentToken().isScalarValue()
                    ? parser.getText()
                    : String.valueOf(context.readValue(parser, Object.class));
        }

        @Override
        public String getNullValue(DeserializationContext context) {
            return "";
        }
    }

    /** Returns a missing node if the bytes are not JSON. */
    public static JsonNode readOrMissing(byte[] bytes) {
        try {
            return Answers.JSON.readTree(bytes);
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }
}

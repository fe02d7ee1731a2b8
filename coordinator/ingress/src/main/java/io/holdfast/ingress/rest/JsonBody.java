package io.holdfast.ingress.rest;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.holdfast.api.ErrorCode;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.StrictUtf8;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A JSON object that is read strictly: duplicate keys, unknown fields and values of a wrong type are refused by name. Two habits of clients
 * generated from the OpenAPI document are accepted: null for an absent field, and a whole number as text, because not every language has
 * 64-bit numbers.
 */
final class JsonBody {

    /** Keeps the notation of numbers, because payloads are passed on. */
    private static final JsonMapper STRICT = Answers.JSON.rebuild()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES).build();

    private static final Pattern WHOLE_NUMBER = Pattern.compile("-?[0-9]{1,18}");

    private final String where;
    private final JsonNode object;

    private JsonBody(String where, JsonNode object, Set<String> known) {
        this.where = where;
        this.object = object;
        for (Map.Entry<String, JsonNode> property : object.properties()) {
            if (!known.contains(property.getKey()) && !property.getValue().isNull()) {
                String names = String.join(", ", new TreeSet<>(known));
                throw new ApiProblem(ErrorCode.INVALID, "unknown field " + ApiProblem.shown(where + property.getKey())
                        + "; allowed: " + names, names, null);
            }
        }
    }

    static JsonBody parse(byte[] bytes, Set<String> known) {
        JsonNode node;
        try {
            node = STRICT.readTree(StrictUtf8.reader(bytes));
        } catch (CharacterCodingException e) {
            throw malformed("the body is not valid UTF-8");
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            throw malformed("the body is not valid JSON"
                    + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()) + ": "
                    + ApiProblem.shown(e.getOriginalMessage().replaceFirst(" \\(start marker at .*", "")));
        } catch (IOException e) {
            throw malformed("the body is not valid JSON: " + e.getMessage());
        }
        if (node == null || !node.isObject()) {
            throw malformed("the body is not a JSON object but "
                    + (node == null || node.isMissingNode() ? "empty" : typeOf(node)));
        }
        return new JsonBody("", node, known);
    }

    private static ApiProblem malformed(String message) {
        return new ApiProblem(ErrorCode.INVALID, message, "a JSON object", null);
    }

    boolean has(String name) {
        return object.hasNonNull(name);
    }

    private @Nullable JsonNode value(String name) {
        JsonNode node = object.get(name);
        return node == null || node.isNull() ? null : node;
    }

    /** A text; empty if absent. */
    String text(String name) {
        JsonNode node = value(name);
        return node == null ? "" : text(where + name, node);
    }

    private static String text(String name, JsonNode node) {
        if (!node.isTextual()) {
            throw ApiProblem.field(name, typeOf(node), "a string");
        }
        String text = node.textValue();
        if (!text.isEmpty() && hasHalfOfAPair(text)) {
            throw ApiProblem.field(name, "a string with an unpaired surrogate", "well-formed Unicode");
        }
        return text;
    }

    private static boolean hasHalfOfAPair(String text) {
        return text.codePoints().anyMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE);
    }

    /** A name of an enumeration in the spelling of this interface; null if absent. */
    <E extends Enum<E>> @Nullable E oneOf(String name, Class<E> type) {
        JsonNode node = value(name);
        return node == null ? null : Constants.parse(where + name, text(where + name, node), type);
    }

    /** A whole number; null if absent. Values from 2^53 are refused, because not every JSON reader can represent them. */
    @Nullable
    Long number(String name, long least, long most) {
        JsonNode node = value(name);
        if (node == null) {
            return null;
        }
        Long number = wholeNumber(node);
        if (number == null || number < least || number > most) {
            throw ApiProblem.field(where + name,
                    node.isNumber() || number != null ? ApiProblem.shown(node.asText()) : typeOf(node),
                    "a whole number from " + least + " to " + most);
        }
        return number;
    }

    private static @Nullable Long wholeNumber(JsonNode node) {
        if (node.isTextual()) {
            return WHOLE_NUMBER.matcher(node.textValue()).matches() ? Long.valueOf(node.textValue()) : null;
        }
        return node.isIntegralNumber() && node.canConvertToLong() ? node.longValue() : null;
    }

    @Nullable
    Integer integer(String name, int least, int most) {
        Long number = number(name, least, most);
        return number == null ? null : number.intValue();
    }

    @Nullable
    Boolean flag(String name) {
        JsonNode node = value(name);
        if (node != null && !node.isBoolean()) {
            throw ApiProblem.field(where + name, typeOf(node), "true or false");
        }
        return node == null ? null : node.booleanValue();
    }

    /** The object in a field; null if absent. */
    @Nullable
    JsonBody object(String name, Set<String> known) {
        JsonNode node = value(name);
        return node == null ? null : object(where + name, node, known);
    }

    private static JsonBody object(String name, JsonNode node, Set<String> known) {
        if (!node.isObject()) {
            throw ApiProblem.field(name, typeOf(node), "an object");
        }
        return new JsonBody(name + ".", node, known);
    }

    /** The objects in a list; empty if absent. */
    List<JsonBody> objects(String name, Set<String> known) {
        List<JsonNode> elements = list(name);
        return IntStream.range(0, elements.size())
                .mapToObj(i -> object(where + name + "[" + i + "]", elements.get(i), known)).toList();
    }

    /** The texts in a list; empty if absent. */
    List<String> texts(String name) {
        List<JsonNode> elements = list(name);
        return IntStream.range(0, elements.size())
                .mapToObj(i -> text(where + name + "[" + i + "]", elements.get(i))).toList();
    }

    private List<JsonNode> list(String name) {
        JsonNode node = value(name);
        if (node == null) {
            return List.of();
        }
        if (!node.isArray()) {
            throw ApiProblem.field(where + name, typeOf(node), "a list");
        }
        return StreamSupport.stream(node.spliterator(), false).toList();
    }

    /** Converts each entry of an object whose names the client chooses and whose values are texts; empty if absent. */
    <T> List<T> textEntries(String name, BiFunction<String, String, T> convert) {
        return entries(name,
                (key, value) -> convert.apply(key, text(where + name + "." + ApiProblem.shown(key), value)));
    }

    /** Converts each entry of an object whose names the client chooses; empty if absent. */
    <T> List<T> entries(String name, BiFunction<String, JsonNode, T> convert) {
        JsonNode node = value(name);
        if (node == null) {
            return List.of();
        }
        if (!node.isObject()) {
            throw ApiProblem.field(where + name, typeOf(node), "an object");
        }
        return node.propertyStream().map(entry -> convert.apply(entry.getKey(), entry.getValue())).toList();
    }

    /** The bytes that are passed on to participants: the JSON text of the value, also of null; no bytes if absent. */
    byte[] bytes(String name) {
        JsonNode node = object.get(name);
        return node == null ? new byte[0] : bytes(where + name, node);
    }

    static byte[] bytes(String name, JsonNode node) {
        try {
            return STRICT.writeValueAsBytes(node);
        } catch (JsonProcessingException e) {
            throw ApiProblem.field(name, "a value that cannot be serialized", "a JSON value");
        }
    }

    private static String typeOf(JsonNode node) {
        return switch (node.getNodeType()) {
            case ARRAY -> "a list";
            case OBJECT, POJO -> "an object";
            case STRING, BINARY -> "a string";
            case NUMBER -> "a number";
            case BOOLEAN -> "true or false";
            case NULL, MISSING -> "null";
        };
    }
}

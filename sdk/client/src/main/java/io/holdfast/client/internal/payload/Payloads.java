package io.holdfast.client.internal.payload;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes and reads payloads, the same way in every service and whatever the application has configured: payloads outlive builds. Unknown
 * fields are ignored; missing ones are null, 0 or false, unless Kotlin declares a default. Thread-safe.
 */
public final class Payloads {

    private static final byte[] NOTHING = {};
    /** A number with a larger exponent is not written out. */
    private static final int MAX_ZEROS = 100;

    /** The values of fields that a payload lacks. */
    private static final Pattern ABSENT = Pattern.compile("null|false|0(\\.0)?");

    private static final JsonMapper JSON = JsonMapper.builder()
            // Jackson applies later modules first, so this one also checks the instantiators for Kotlin.
            .addModule(FieldConstructors.module()).addModule(KotlinInstantiators.module())
            .addModule(ExactTimestamps.module()).addHandler(MissingFields.refusingInaccessibleFields())
            .addModule(OrderedContainers.module())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            // Confirm gets the day and the zone that Try got.
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .build();

    /** Jackson would cut off the fraction of a number for a field that takes whole ones. */
    private static final JsonMapper EXACT_JSON = JSON.rebuild().disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .build();

    private static final JsonMapper STRICT_JSON = EXACT_JSON.rebuild()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).addModule(MissingFields.verifyingAliases())
            .build();

    /** Ignores {@code @JsonInclude}, which can turn an empty value into null or a default. */
    private static final JsonMapper COMPLETE_JSON = JSON.rebuild()
            .annotationIntrospector(new IncludingAll()).build();

    /** As {@link #COMPLETE_JSON}, but omits a null {@code Optional}, because Jackson reads a JSON null as an empty one. */
    private static final JsonMapper LOSSLESS_JSON = JSON.rebuild().annotationIntrospector(new IncludingAll() {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated member) {
            return member.getRawType() == Optional.class
                    ? JsonInclude.Value.empty().withValueInclusion(JsonInclude.Include.NON_NULL)
                    : super.findPropertyInclusion(config, member);
        }
    }).build();

    /** Also writes the simple values of ignored getters. */
    private static final JsonMapper ALL_GETTERS_JSON = JSON.rebuild().annotationIntrospector(new IncludingAll() {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean hasIgnoreMarker(MapperConfig<?> config, AnnotatedMember member) {
            Class<?> type = member.getRawType();
            return super.hasIgnoreMarker(config, member) && !(member instanceof AnnotatedMethod
                    && (type.isPrimitive() || Comparable.class.isAssignableFrom(type)));
        }
    }).build();

    private static class IncludingAll extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated member) {
            return JsonInclude.Value.empty();
        }
    }

    private Payloads() {
    }

    public static JavaType type(Type type) {
        return JSON.constructType(type);
    }

    static JsonParser parser(String json) {
        return JSON.createParser(json.toCharArray());
    }

    static JsonNode tree(byte[] json) {
        return JSON.readTree(json);
    }

    /** Whether a member of a payload has no effect, as opposed to one that an alias or a custom deserializer reads. */
    static boolean ignores(JsonNode payload, String member, JavaType type) {
        ObjectNode without = (ObjectNode) payload.deepCopy();
        without.remove(member);
        try {
            JsonNode complete = JSON.valueToTree(JSON.treeToValue(payload, type));
            JsonNode first = JSON.valueToTree(JSON.treeToValue(without, type));
            JsonNode second = JSON.valueToTree(JSON.treeToValue(without, type));
            // A generated default differs in every read.
            return complete.propertyNames().stream().allMatch(
                    name -> complete.path(name).equals(first.path(name))
                            || !first.path(name).equals(second.path(name)));
        } catch (JacksonException isRequired) {
            return false;
        }
    }

    static List<BeanPropertyDefinition> properties(JavaType type) {
        var introspector = JSON.serializationConfig().classIntrospectorInstance();
        return introspector.introspectForSerialization(type, introspector.introspectClassAnnotations(type))
                .findProperties();
    }

    /** @throws IllegalArgumentException if the value cannot be written */
    public static byte[] write(@Nullable Object value) {
        if (value == null) {
            return NOTHING;
        }
        try {
            return JSON.writeValueAsBytes(value);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("a payload cannot be written as JSON: " + e.getMessage(), e);
        }
    }

    /**
     * A value as it was serialized.
     *
     * @param value the deserialized copy, which later changes to the original do not affect
     */
    public record Snapshot(byte[] json, @Nullable Object value) {}

    /**
     * Serializes a value, and verifies that a reader of the declared type gets the same content.
     *
     * @throws IllegalArgumentException if it would not; the message names the field
     */
    public static Snapshot snapshot(@Nullable Object value, Type declared) {
        if (value == null || value instanceof String && declared.equals(String.class)
                || declared instanceof Class<?> plain && plain.isPrimitive()) {
            return new Snapshot(write(value), value);
        }
        JavaType type = type(declared);
        Snapshot snapshot = roundTrip(JSON, value, type);
        if (PayloadComparison.isExact(value, snapshot.value())) {
            return snapshot;
        }
        snapshot = roundTrip(LOSSLESS_JSON, value, type);
        PayloadComparison.Difference difference = PayloadComparison.lostIn(value, snapshot.value());
        if (difference != null) {
            throw new IllegalArgumentException("a payload does not survive serialization to JSON: "
                    + type.getRawClass().getSimpleName() + difference.path() + " " + difference.problem()
                    + ". Give each field its exact type, a getter, and a setter or constructor parameter. Avoid"
                    + " @JsonIgnore, read-only properties, comparators and a @JsonFormat that drops digits");
        }
        return snapshot;
    }

    private static Snapshot roundTrip(JsonMapper writer, Object value, JavaType type) {
        byte[] json;
        try {
            // Only the declared type tells whether the elements of a collection need type ids.
            json = (type.isContainerType() ? writer.writerFor(type) : writer.writer()).writeValueAsBytes(value);
        } catch (JacksonException e) {
            throw SerializationErrors.unwritable(type, e);
        }
        try {
            return new Snapshot(json, JSON.readValue(json, type));
        } catch (JacksonException e) {
            throw SerializationErrors.unreadable(type, e);
        }
    }

    /** The same JSON with sorted keys and without nulls for them: the order of a map may differ between processes, and a release may add a field. */
    public static byte[] canonical(byte[] payload) {
        if (payload.length == 0) {
            return payload;
        }
        Object tree = JSON.readerFor(Object.class).with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .readValue(payload);
        removeNulls(tree);
        return JSON.writer().with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).writeValueAsBytes(tree);
    }

    private static void removeNulls(@Nullable Object tree) {
        if (tree instanceof Map<?, ?> fields) {
            fields.values().removeIf(Objects::isNull);
            fields.values().forEach(Payloads::removeNulls);
        } else if (tree instanceof List<?> items) {
            items.forEach(Payloads::removeNulls);
        }
    }

    /** @throws IllegalArgumentException if the text does not fit the type */
    public static @Nullable Object read(byte[] payload, JavaType type) {
        return reading(payload, type).value();
    }

    /** @param isExact whether the value is known to yield the same JSON again, so that no field was dropped or added */
    record Reading(@Nullable Object value, boolean isExact) {}

    /** As {@link #read}. */
    static Reading reading(byte[] payload, JavaType type) {
        Object value = payload.length == 0 ? null : readFields(payload, type);
        if (value == null || payload[0] != '{' && payload[0] != '[') {
            return new Reading(value, false);
        }
        try {
            // A copy, because a getter may fill a cache.
            if (Arrays.equals(payload, JSON.writeValueAsBytes(JSON.readValue(payload, type)))) {
                return new Reading(value, true);
            }
            MissingFields.requireNoneBehindGetter(JSON.readTree(payload),
                    tree -> tree(ALL_GETTERS_JSON.writeValueAsBytes(JSON.treeToValue(tree, type))), type);
        } catch (JacksonException cannotBeWritten) {
            MissingFields.requireNoFailedGetter(cannotBeWritten, JSON.readTree(payload), type);
        }
        return new Reading(value, false);
    }

    private static @Nullable Object readFields(byte[] payload, JavaType type) {
        try {
            try {
                return STRICT_JSON.readValue(payload, type);
            } catch (MismatchedInputException ofAnotherRelease) {
                requireNoFractionLost(payload, type);
                return readKnownFields(payload, type);
            }
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "a payload cannot be read as " + type.toCanonical() + ": " + e.getOriginalMessage(), e);
        }
    }

    /**
     * For a Try or action, whose Cancel or Compensate reads the payload again.
     *
     * @param value what {@link #read} has returned
     * @throws IllegalArgumentException if another read would generate another value for a field that the payload lacks
     */
    public static void requireRepeatable(byte[] payload, JavaType type, @Nullable Object value) {
        if (value == null || type.isPrimitive() || value instanceof String) {
            return;
        }
        try {
            if (!Arrays.equals(payload, JSON.writeValueAsBytes(value))) {
                MissingFields.requireNoneGenerated(JSON.readTree(payload), JSON.valueToTree(value),
                        JSON.valueToTree(JSON.readValue(payload, type)), type);
            }
        } catch (JacksonException cannotBeWritten) {
            // A participant only has to read its payloads.
        }
    }

    /** Accepts {@code 12.0} for a whole number. */
    private static void requireNoFractionLost(byte[] payload, JavaType type) {
        ByteArrayOutputStream normalized = new ByteArrayOutputStream();
        try (JsonParser in = JSON.createParser(payload); JsonGenerator out = JSON.createGenerator(normalized)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token == JsonToken.VALUE_NUMBER_FLOAT && isWhole(in.getDecimalValue())) {
                    out.writeNumber(in.getBigIntegerValue());
                } else {
                    out.copyCurrentEventExact(in);
                }
            }
        }
        var unused = EXACT_JSON.readValue(normalized.toByteArray(), type);
    }

    private static boolean isWhole(BigDecimal number) {
        int scale = number.stripTrailingZeros().scale();
        return scale <= 0 && scale > -MAX_ZEROS;
    }

    /** An object without any known field is of another type, such as the input of a Try that has since come to return a value. */
    private static Object readKnownFields(byte[] payload, JavaType type) {
        Object value = JSON.readValue(payload, type);
        JsonNode sent = JSON.readTree(payload);
        JsonNode known = COMPLETE_JSON.valueToTree(value);
        if (sent.isObject() && hasOtherFields(known, sent) && isDefault(value, type)) {
            throw unknownFields(sent, type.toCanonical());
        }
        requireKnownParts(sent, known, type);
        MissingFields.requireNoneRenamed(sent, JSON.valueToTree(value),
                tree -> COMPLETE_JSON.valueToTree(JSON.treeToValue(tree, type)), type);
        return value;
    }

    private static void requireKnownParts(JsonNode sent, JsonNode known, JavaType type) {
        BiConsumer<JsonNode, JsonNode> check = (part, read) -> {
            if (part.isObject() && !part.isEmpty() && hasOtherFields(read, part)
                    && read.values().stream().map(JsonNode::toString).allMatch(ABSENT.asMatchPredicate())) {
                throw unknownFields(part, "a part of " + type.toCanonical());
            }
            requireKnownParts(part, read, type);
        };
        sent.propertyNames().forEach(name -> check.accept(sent.path(name), known.path(name)));
        IntStream.range(0, sent.isArray() ? sent.size() : 0).forEach(i -> check.accept(sent.path(i), known.path(i)));
    }

    private static boolean hasOtherFields(JsonNode known, JsonNode sent) {
        return !known.isEmpty() && known.propertyNames().stream().noneMatch(sent::has);
    }

    private static IllegalArgumentException unknownFields(JsonNode sent, String type) {
        return new IllegalArgumentException("a payload with the fields " + sent.propertyNames() + " cannot be"
                + " read as " + type + ", which has none of them. It was written by a different release");
    }

    /** Otherwise an alias has matched. */
    private static boolean isDefault(Object value, JavaType type) {
        try {
            return PayloadComparison.isExact(value, JSON.readValue("{}", type));
        } catch (JacksonException needsValues) {
            return false;
        }
    }
}

package io.holdfast.client.internal.payload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JavaType;

/**
 * Converts between the arguments of a branch method and its payload. A single argument is the payload itself. Several arguments form a JSON
 * object with one member for each parameter, as a record with these components would.
 */
public final class Arguments {

    /** Who reads a payload. */
    public enum Reader {
        /** A Try or action. {@link Payloads#requireRepeatable} applies, because its Cancel or Compensate reads the payload again. */
        FIRST,
        LATER
    }

    private Arguments() {
    }

    /** The input of a call: null, the single argument, or a list of several. */
    public static @Nullable Object asInput(@Nullable Object[] arguments) {
        return switch (arguments.length) {
            case 0 -> null;
            case 1 -> arguments[0];
            default -> Arrays.asList(arguments);
        };
    }

    /** The reverse of {@link #asInput}. */
    public static List<?> ofInput(Method method, Object input) {
        return method.getParameterCount() > 1 ? (List<?>) input : List.of(input);
    }

    /**
     * @param input see {@link #asInput}
     * @throws IllegalArgumentException if an argument does not survive serialization
     */
    public static Payloads.Snapshot snapshot(Method method, @Nullable Object input) {
        if (method.getParameterCount() <= 1) {
            return Payloads.snapshot(input, input == null ? Void.class : method.getGenericParameterTypes()[0]);
        }
        List<?> arguments = (List<?>) Objects.requireNonNull(input);
        List<@Nullable Object> copies = new ArrayList<>();
        StringJoiner json = new StringJoiner(",", "{", "}");
        for (Parameter parameter : method.getParameters()) {
            Object argument = arguments.get(copies.size());
            Payloads.Snapshot part = naming(parameter, () -> snapshotOfPart(argument, parameter));
            json.add(new String(Payloads.write(parameter.getName()), UTF_8) + ":"
                    + (argument == null ? "null" : new String(part.json(), UTF_8)));
            copies.add(part.value());
        }
        return new Payloads.Snapshot(json.toString().getBytes(UTF_8), copies);
    }

    private static Payloads.Snapshot snapshotOfPart(@Nullable Object argument, Parameter parameter) {
        if (argument == null && parameter.getType().getName().startsWith(Optional.class.getName())) {
            throw new IllegalArgumentException("the argument " + PayloadComparison.NULL_OPTIONAL.problem());
        }
        if (argument instanceof Timestamp time && parameter.getType() == Date.class) {
            return new Payloads.Snapshot(Payloads.write(ExactTimestamps.textOf(time)), time.clone());
        }
        return Payloads.snapshot(argument, parameter.getParameterizedType());
    }

    /** @throws IllegalArgumentException if the payload does not fit the parameters */
    public static @Nullable Object[] read(Method method, byte[] payload, Reader reader) {
        Parameter[] parameters = method.getParameters();
        @Nullable
        Object[] arguments = new Object[parameters.length];
        if (parameters.length == 1) {
            arguments[0] = readWhole(payload, typeOf(parameters[0]), reader);
            return arguments;
        }
        List<byte[]> parts = split(method, payload);
        for (int i = 0; i < parameters.length; i++) {
            Parameter parameter = parameters[i];
            byte[] part = parts.get(i);
            arguments[i] = Arguments.<@Nullable Object>naming(parameter,
                    () -> readPart(part, typeOf(parameter), reader));
        }
        return arguments;
    }

    /** Turns a single value into a list of one. A batch action receives such payloads from callers that do not know of the batch. */
    public static byte[] asList(byte[] payload) {
        String json = new String(payload, UTF_8).strip();
        return json.isEmpty() || json.startsWith("[") ? payload : ("[" + json + "]").getBytes(UTF_8);
    }

    /** Reads one element of the list that a Confirm or Cancel takes. */
    public static @Nullable Object readElement(Method method, byte[] payload) {
        return readWhole(payload, typeOf(method.getParameters()[0]).getContentType(), Reader.LATER);
    }

    private static @Nullable Object readWhole(byte[] payload, JavaType type, Reader reader) {
        Payloads.Reading reading = Payloads.reading(payload, type);
        if (!reading.isExact()) {
            MissingFields.requireNotNested(payload, type);
        }
        return repeatable(reading, payload, type, reader);
    }

    private static @Nullable Object readPart(byte[] json, JavaType type, Reader reader) {
        if (type.isPrimitive() && Set.of("null", "\"\"").contains(new String(json, UTF_8))) {
            throw new IllegalArgumentException("the payload has no value for this " + type.toCanonical());
        }
        return repeatable(Payloads.reading(json, type), json, type, reader);
    }

    private static @Nullable Object repeatable(Payloads.Reading reading, byte[] json, JavaType type, Reader reader) {
        if (reader == Reader.FIRST && !reading.isExact()) {
            Payloads.requireRepeatable(json, type, reading.value());
        }
        return reading.value();
    }

    /** Whether the arguments still equal those that their payload yields. */
    public static boolean areUnmodified(@Nullable Object[] arguments, @Nullable Object[] fresh) {
        return PayloadComparison.lostIn(arguments, fresh) == null;
    }

    private static JavaType typeOf(Parameter parameter) {
        return Payloads.type(parameter.getParameterizedType());
    }

    /** The JSON of each parameter. Names must match exactly: neither a default nor a dropped argument is what the caller has requested. */
    private static List<byte[]> split(Method method, byte[] payload) {
        if (method.getParameterCount() <= 1) {
            return List.of(payload);
        }
        List<String> names = Stream.of(method.getParameters()).map(Parameter::getName).toList();
        Map<String, byte[]> members = members(new String(payload, UTF_8));
        if (!members.keySet().equals(Set.copyOf(names))) {
            throw new IllegalArgumentException(method.getName() + " has the parameters " + names + ", but its payload"
                    + " has " + (members.isEmpty() ? "no named arguments" : members.keySet()) + ". It was written for"
                    + " a different signature. Restore that signature until its transactions have finished, and give"
                    + " the new one another branch name");
        }
        return names.stream().map(members::get).toList();
    }

    /** Keeps the text of each value, because a tree would round decimals. Empty if the JSON is not an object. */
    private static Map<String, byte[]> members(String json) {
        Map<String, byte[]> members = new LinkedHashMap<>();
        try (JsonParser parser = Payloads.parser(json)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                return members;
            }
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                int start = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren().finishToken();
                String value = json.substring(start, (int) parser.currentLocation().getCharOffset());
                if (members.put(name, value.getBytes(UTF_8)) != null) {
                    throw new IllegalArgumentException("a payload has the argument " + name + " twice");
                }
            }
            if (parser.nextToken() != null) {
                throw new IllegalArgumentException("a payload has more than one JSON value");
            }
            return members;
        } catch (JacksonException e) {
            throw new IllegalArgumentException("a payload is not valid JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static <T extends @Nullable Object> T naming(Parameter parameter, Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("parameter " + parameter.getName() + " of "
                    + parameter.getDeclaringExecutable().getName() + ": " + e.getMessage(), e);
        }
    }
}

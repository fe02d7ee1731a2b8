package io.holdfast.agent.value;

import io.holdfast.agent.hook.Members;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The properties of a class or map that have the names of those of an envelope. Immutable. */
final class EnvelopeShape {

    /** A larger map is business data. */
    private static final int MAX_ENTRIES = 16;
    private static final Pattern ACCESSOR_PREFIX = Pattern.compile("^(get|is)(?=[A-Z])");
    private static final Pattern USUAL_PREFIX = Pattern
            .compile("|err|error|ret|return|rtn|res|result|rsp|resp|response|status|biz");
    private static final ClassValue<EnvelopeShape> OF_CLASSES = new ClassValue<EnvelopeShape>() {
        @Override
        protected EnvelopeShape computeValue(Class<?> type) {
            return new EnvelopeShape(readersOf(type));
        }
    };

    /** The group of a pattern is the prefix of the name. */
    enum Property {
        SUCCESS("()(?:is)?(?:success|succeeded|successful|ok)"),
        CODE("(.*?)(?:code|errno)"),
        STATUS("()status"),
        MESSAGE("(.*?)(?:msg|message|info)"),
        DATA("()data"),
        /** Only an entity has one. */
        ID("()id");

        private final Pattern names;

        Property(String names) {
            this.names = Pattern.compile(names);
        }

        Optional<String> prefixOf(String name) {
            Matcher matcher = names.matcher(name.replace("_", "").toLowerCase(Locale.ROOT));
            return matcher.matches() ? Optional.ofNullable(matcher.group(1)) : Optional.empty();
        }

        Set<String> prefixesOf(Set<String> names) {
            return names.stream().map(this::prefixOf).filter(Optional::isPresent).map(Optional::get)
                    .collect(Collectors.toSet());
        }
    }

    private final Map<Property, List<Function<Object, @Nullable Object>>> readers = new EnumMap<>(Property.class);

    /** Any other prefix than the usual ones counts only on both a code and a message, unlike that of a {@code zipCode}. */
    private EnvelopeShape(Map<String, Function<Object, @Nullable Object>> byName) {
        Set<String> paired = Property.CODE.prefixesOf(byName.keySet());
        paired.retainAll(Property.MESSAGE.prefixesOf(byName.keySet()));
        for (Property property : Property.values()) {
            byName.forEach((name, reader) -> property.prefixOf(name)
                    .filter(prefix -> paired.contains(prefix) || USUAL_PREFIX.matcher(prefix).matches())
                    .ifPresent(prefix -> readers.computeIfAbsent(property, key -> new ArrayList<>()).add(reader)));
        }
    }

    static EnvelopeShape of(Object result) {
        if (!(result instanceof Map)) {
            return OF_CLASSES.get(result.getClass());
        }
        Map<String, Function<Object, @Nullable Object>> byName = new HashMap<>();
        if (((Map<?, ?>) result).size() <= MAX_ENTRIES) {
            ((Map<?, ?>) result).forEach((key, value) -> byName.put(String.valueOf(key), map -> value));
        }
        return new EnvelopeShape(byName);
    }

    private static Map<String, Function<Object, @Nullable Object>> readersOf(Class<?> type) {
        Map<String, Function<Object, @Nullable Object>> byName = new HashMap<>();
        boolean isRecord = type.getSuperclass() != null && type.getSuperclass().getName().equals("java.lang.Record");
        // In any other class, a method such as success() can be a setter.
        Stream.of(type.getMethods())
                .filter(method -> method.getParameterCount() == 0 && !Modifier.isStatic(method.getModifiers()))
                .map(Method::getName).filter(name -> isRecord || ACCESSOR_PREFIX.matcher(name).find())
                .forEach(name -> byName.put(ACCESSOR_PREFIX.matcher(name).replaceFirst(""),
                        result -> Members.call(result, name)));
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            Stream.of(each.getDeclaredFields()).filter(field -> isExposed(field, type))
                    .forEach(field -> byName.putIfAbsent(field.getName(), result -> Members.read(result, field)));
        }
        return byName;
    }

    /** Whether it is public, or has a fluent accessor such as {@code code()}. */
    private static boolean isExposed(Field field, Class<?> type) {
        return !Modifier.isStatic(field.getModifiers()) && (Modifier.isPublic(field.getModifiers())
                || Stream.of(type.getMethods()).anyMatch(method -> method.getName().equals(field.getName())
                        && method.getParameterCount() == 0 && method.getReturnType().equals(field.getType())));
    }

    boolean has(Property property) {
        return readers.containsKey(property);
    }

    /** Omits null and empty values. */
    Stream<Object> read(Property property, Object result) {
        return readers.getOrDefault(property, Collections.emptyList()).stream().map(reader -> reader.apply(result))
                .filter(value -> value != null && !"".equals(value)).map(Objects::requireNonNull);
    }
}

package io.holdfast.api.internal.contract;

import java.util.Map;
import java.util.stream.Stream;

/**
 * A parameter or return type.
 *
 * @param qualifiedName with type arguments, without annotations
 * @param displayName   without packages, for messages
 */
public record ValueType(String qualifiedName, String displayName, Wrapper wrapper) {

    static final ValueType VOID = new ValueType("void", "void", Wrapper.NONE);

    private static final String LIST = "java.util.List";
    private static final Map<String, String> BOXES = Map.of("int", "java.lang.Integer", "long", "java.lang.Long",
            "short", "java.lang.Short", "byte", "java.lang.Byte", "char", "java.lang.Character", "float",
            "java.lang.Float", "double", "java.lang.Double", "boolean", "java.lang.Boolean");

    /** Whether the type stands for a value that may not exist. */
    public enum Wrapper {
        NONE,
        /** A future or a publisher. */
        ASYNCHRONOUS,
        /** Kotlin's Result or Vavr's Try. */
        FALLIBLE
    }

    boolean isVoid() {
        return hasRawType("void");
    }

    boolean isBoolean() {
        return hasRawType("boolean") || hasRawType("java.lang.Boolean");
    }

    boolean isOptional() {
        return Stream.of("", "Int", "Long", "Double").anyMatch(suffix -> hasRawType("java.util.Optional" + suffix));
    }

    boolean hasRawType(String name) {
        return qualifiedName.equals(name) || qualifiedName.startsWith(name + "<");
    }

    /** Ignores wildcards, because Kotlin adds them to parameter types but not to return types. */
    boolean isSamePayload(ValueType other) {
        return withoutWildcards().equals(other.withoutWildcards());
    }

    boolean isList() {
        return hasRawType(LIST);
    }

    boolean isListOf(ValueType element) {
        String name = element.withoutWildcards();
        return withoutWildcards().equals(LIST + "<" + BOXES.getOrDefault(name, name) + ">");
    }

    private String withoutWildcards() {
        return qualifiedName.replace("? extends ", "");
    }

    String asParameter(String name) {
        return isVoid() ? "" : displayName + " " + name;
    }
}

package io.holdfast.client.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Finds references to a type in the constant pool of a class file. */
public final class ClassReferences {

    private ClassReferences() {
    }

    /** False if the class file cannot be read, as in a native image. */
    public static boolean include(Class<?> owner, Class<?>... anyOf) {
        try (InputStream file = owner.getResourceAsStream("/" + internalName(owner) + ".class")) {
            return file != null
                    && Stream.of(anyOf).map(ClassReferences::internalName)
                            .anyMatch(new String(file.readAllBytes(), StandardCharsets.ISO_8859_1)::contains);
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static String internalName(Class<?> type) {
        return type.getName().replace('.', '/');
    }
}

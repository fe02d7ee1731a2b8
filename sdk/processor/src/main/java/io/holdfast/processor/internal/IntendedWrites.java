package io.holdfast.processor.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The methods in which the warning about writes outside a branch is suppressed. {@code @SuppressWarnings} does not reach the class file, so the
 * compiler lists them in a resource for each class. For Holdfast's own modules. Thread-safe.
 */
public final class IntendedWrites {

    static final String FOLDER = "META-INF/holdfast/intended-writes/";

    private static final ClassValue<Set<String>> METHODS = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            ClassLoader loader = type.getClassLoader();
            try (InputStream list = loader == null ? null : loader.getResourceAsStream(FOLDER + type.getName())) {
                return list == null
                        ? Set.of()
                        : new String(list.readAllBytes(), StandardCharsets.UTF_8).lines().collect(Collectors.toSet());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private IntendedWrites() {
    }

    /** @param method as a stack trace names it; a lambda counts as the method in which it is written */
    public static boolean includes(Class<?> type, String method) {
        Set<String> methods = METHODS.get(type);
        return !methods.isEmpty() && methods.contains(method.replaceFirst("^lambda\\$(.+)\\$\\d+$", "$1"));
    }
}

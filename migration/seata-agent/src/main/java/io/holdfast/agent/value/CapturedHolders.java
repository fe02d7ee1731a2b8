package io.holdfast.agent.value;

import io.holdfast.agent.hook.Members;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The arrays, atomic variables and collections through which a lambda can pass a value to its method. Confined to its thread. */
public final class CapturedHolders {

    /** Of an array. Only the size of a collection is compared. */
    private static final int MAX_ELEMENTS = 64;

    private final List<Object> captured;
    private final List<Object> contents;

    public CapturedHolders(Object lambda) {
        Class<?> type = lambda.getClass();
        captured = Stream.of(type.getDeclaredFields())
                .filter(field -> (type.isSynthetic() || field.isSynthetic())
                        && !Modifier.isStatic(field.getModifiers()))
                .map(field -> Members.read(lambda, field)).filter(Objects::nonNull).map(Objects::requireNonNull)
                .collect(Collectors.toList());
        contents = readContents();
    }

    /** Compares objects by identity, so that no code of the application runs. */
    @SuppressWarnings("ReferenceEquality")
    public boolean haveChanged() {
        List<Object> now = readContents();
        return now.size() != contents.size() || IntStream.range(0, now.size()).anyMatch(i -> {
            Object value = now.get(i);
            return value != contents.get(i) && !(isPlain(value) && value.equals(contents.get(i)));
        });
    }

    private static boolean isPlain(Object value) {
        return value instanceof Number && isOfJdk(value) || value instanceof Boolean || value instanceof Character;
    }

    private List<Object> readContents() {
        return captured.stream().flatMap(CapturedHolders::contentOf).collect(Collectors.toList());
    }

    private static Stream<Object> contentOf(Object holder) {
        if (holder.getClass().isArray()) {
            return IntStream.range(0, Math.min(Array.getLength(holder), MAX_ELEMENTS))
                    .mapToObj(i -> orEmpty(Array.get(holder, i)));
        }
        // Another collection can be lazy.
        if (!isOfJdk(holder)) {
            return Stream.empty();
        }
        if (holder instanceof AtomicReference || holder instanceof AtomicBoolean || holder instanceof AtomicInteger
                || holder instanceof AtomicLong) {
            return Stream.of(orEmpty(Members.call(holder, "get")));
        }
        if (holder instanceof Map || holder instanceof Collection) {
            return Stream.of(holder instanceof Map ? ((Map<?, ?>) holder).size() : ((Collection<?>) holder).size());
        }
        return holder instanceof StringBuilder ? Stream.of(((StringBuilder) holder).length()) : Stream.empty();
    }

    private static Object orEmpty(@Nullable Object value) {
        return value == null ? Optional.empty() : value;
    }

    private static boolean isOfJdk(Object value) {
        return value.getClass().getName().startsWith("java.");
    }
}

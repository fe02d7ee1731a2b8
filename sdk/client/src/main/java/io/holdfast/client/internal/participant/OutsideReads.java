package io.holdfast.client.internal.participant;

import io.holdfast.fence.Fence;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Finds the means to read outside the current transaction: other connections, other threads and the network. For one thread. */
public final class OutsideReads {

    private static final int MAX_VISITED = 10_000;
    private static final int MAX_ELEMENTS = 100;
    private static final Pattern LEAVES_TRANSACTION = Pattern.compile(String.join("|",
            "java\\.util\\.concurrent\\.\\w*(Future|Executor|Completion|ForkJoin|Blocking|Synchronous|Transfer"
                    + "|Latch|Barrier|Phaser|Exchanger|TaskScope).*",
            "java\\.lang\\.(Thread.*#(start.*|join)|Process(Builder)?#.*|Runtime#exec)", "java\\..*#parallel.*",
            "java\\.net\\.(http\\..*|\\w*(Socket|Connection)#.*|URL#(open.*|getContent))",
            "java\\.nio\\.channels\\.\\w*Socket.*", "java\\.sql\\.Driver(Manager)?#.*", "javax\\.naming\\..*",
            "(reactor|io\\.reactivex|kotlinx\\.coroutines)\\..*",
            "org\\.springframework\\.jdbc\\..*DataSource#<init>"));
    /** Their code uses only the connections that it is given. */
    private static final Pattern TRUSTED = Pattern.compile("\\[.*|(javax?|jdk|sun|kotlin|org\\.slf4j|ch\\.qos"
            + "|org\\.apache\\.(commons\\.)?logging|io\\.micrometer|io\\.opentelemetry|com\\.fasterxml|tools\\.jackson"
            + "|org\\.springframework\\.(jdbc|dao|core|util|beans)|io\\.holdfast\\.(api|client|fence))\\..*");

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> open = new ArrayDeque<>();

    private OutsideReads() {
    }

    /** Whether a call of this method may involve another thread, process or connection. */
    public static boolean includes(String owner, String method) {
        return LEAVES_TRANSACTION.matcher(owner + "#" + method).matches();
    }

    /** Describes the first one among the objects that a participant holds and the classes that they call; null if there is none. */
    static @Nullable String ofParticipant(Object participant) {
        OutsideReads search = new OutsideReads();
        search.add(participant);
        try {
            while (!search.open.isEmpty() && search.seen.size() <= MAX_VISITED) {
                Object next = search.open.remove();
                String found = next instanceof Class<?> type ? search.inClass(type) : search.inObject(next);
                if (found != null) {
                    return found;
                }
            }
            return search.open.isEmpty() ? null : "more than " + MAX_VISITED + " objects and classes";
        } catch (IOException | ReflectiveOperationException | LinkageError e) {
            return "code that cannot be checked (" + e + ")";
        }
    }

    private void add(@Nullable Object value) {
        if (value != null && seen.add(value)) {
            open.add(value);
        }
    }

    private @Nullable String inClass(Class<?> type) throws IOException, ReflectiveOperationException {
        if (isTrusted(type.getName())) {
            return null;
        }
        if (type.isHidden()) {
            add(type.getNestHost());
            Stream.of(type.getNestMembers()).forEach(this::add);
            return null;
        }
        for (CalledMethods.Called called : CalledMethods.of(type)) {
            if (includes(called.owner(), called.name())) {
                return called.owner() + "." + called.name() + " in " + type.getName();
            }
            if (!isTrusted(called.owner())) {
                add(Class.forName(called.owner(), false, type.getClassLoader()));
            }
        }
        Stream.of(type.getInterfaces()).forEach(this::add);
        addFields(type, null);
        for (Class<?> outer = type.getEnclosingClass(); outer != null; outer = outer.getEnclosingClass()) {
            addFields(outer, null);
        }
        return null;
    }

    private @Nullable String inObject(Object value) throws IllegalAccessException {
        Class<?> type = value.getClass();
        if (value instanceof DataSource || value instanceof Connection) {
            return type.getPackageName().equals(Fence.class.getPackageName())
                    ? null
                    : type.getName() + " without Fence.joining";
        }
        add(type);
        elementsOf(value).limit(MAX_ELEMENTS).forEach(this::add);
        for (; type != null; type = type.getSuperclass()) {
            if (!isTrusted(type.getName()) || type.getName().startsWith("org.springframework.jdbc.")) {
                addFields(type, value);
            }
        }
        return null;
    }

    private static Stream<?> elementsOf(Object value) {
        if (value instanceof Map<?, ?> map) {
            return elementsOf(map.values());
        }
        if (value instanceof Collection<?> collection) {
            return Stream.of(collection.toArray());
        }
        if (value instanceof AtomicReference<?> reference) {
            return Stream.ofNullable(reference.get());
        }
        if (value instanceof Optional<?> optional) {
            return optional.stream();
        }
        return value instanceof Object[] array ? Stream.of(array) : Stream.empty();
    }

    /** @param owner null for the static fields */
    private void addFields(Class<?> type, @Nullable Object owner) throws IllegalAccessException {
        for (Field field : type.getDeclaredFields()) {
            if (!field.getType().isPrimitive() && Modifier.isStatic(field.getModifiers()) == (owner == null)) {
                if (!field.trySetAccessible()) {
                    throw new IllegalAccessException(field.toString());
                }
                add(field.get(owner));
            }
        }
    }

    private static boolean isTrusted(String type) {
        return TRUSTED.matcher(type).matches();
    }
}

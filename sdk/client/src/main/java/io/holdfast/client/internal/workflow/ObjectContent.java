package io.holdfast.client.internal.workflow;

import io.holdfast.client.internal.caller.Fingerprint;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The values that an object holds directly. A map of the JDK has its keys, followed by its values. Thread-safe. */
public final class ObjectContent {

    private static final int MAX_ELEMENTS = 10_000;
    /** Clients and builders, whose internal state changes when they are used. The objects of other libraries are compared. */
    private static final Pattern INFRASTRUCTURE = Pattern.compile("(javax|jakarta|jdk|sun|com\\.sun|com\\.zaxxer"
            + "|org\\.(mybatis|slf4j)|ch\\.qos|io\\.(micrometer|holdfast\\.(fence|client))"
            + "|org\\.apache\\.(ibatis|logging|kafka|hc|http|shardingsphere|commons\\.logging)"
            + "|com\\.baomidou\\.dynamic|org\\.jooq\\.impl"
            + "|org\\.springframework(?!\\.util\\.\\w*Map|\\.jdbc\\.support\\.GeneratedKeyHolder"
            + "|\\.jdbc\\.core\\.namedparam\\.MapSql))\\..*"
            + "|kotlinx\\..*(Coroutine|Scope|Job|Dispatcher|Scheduler|EventLoop)\\w*");
    /** The scopes of {@code runBlocking} and of the builders that wait for their children. */
    private static final Pattern COROUTINE = Pattern.compile(
            "kotlinx\\.coroutines\\.(Blocking|internal\\.Scope|Supervisor|Undispatched|Dispatched|Timeout)Coroutine");
    /** The fields in which the collections and proxies of Hibernate keep what they have loaded. */
    private static final Set<String> HIBERNATE_CONTENT = Set.of("bag", "collection", "list", "set", "map", "values",
            "target");
    /** The fields that lead to the conditions and assignments of a MyBatis-Plus wrapper. Its others cache the SQL. */
    private static final Set<String> WRAPPER_CONTENT = Set.of("wrapperChildren", "expression", "normal", "sqlSet");
    /** Fields that a read may fill. Hibernate adds fields of its own to entities. */
    private static final Pattern CACHE = Pattern.compile("(?i)\\$\\$_(?!hibernate_interceptor).*|.*(hash|cache).*");
    /** Containers of the JDK whose text shows their content. */
    private static final Pattern DESCRIBED = Pattern.compile("java\\.(nio\\.\\w+Buffer|io\\.(String|CharArray)Writer"
            + "|io\\.ByteArrayOutputStream|util\\.(BitSet|StringJoiner|\\w+Statistics|concurrent\\.atomic\\.\\w+))");
    /** They keep their entries in transient fields, and are neither a map nor a collection. */
    private static final ClassValue<Boolean> IS_MULTIMAP = matching(Pattern.compile(
            "com\\.google\\.common\\.collect\\.[\\w$]*Multimap|org\\.apache\\.commons\\.collections4\\.multimap\\.\\w*Valued\\w*Map"));
    private static final ClassValue<Boolean> IS_OPAQUE = matching(INFRASTRUCTURE);
    private static final ClassValue<Boolean> IS_COROUTINE = matching(COROUTINE);

    private ObjectContent() {
    }

    private static ClassValue<Boolean> matching(Pattern name) {
        return new ClassValue<>() {
            @Override
            protected Boolean computeValue(Class<?> type) {
                return name.matcher(type.getName()).matches();
            }
        };
    }

    public static List<@Nullable Object> of(Object value) {
        Class<?> type = value.getClass();
        if (Proxy.isProxyClass(type)) {
            return List.of(Proxy.getInvocationHandler(value));
        }
        if (type.isArray()) {
            return IntStream.range(0, Math.min(Array.getLength(value), MAX_ELEMENTS))
                    .<@Nullable Object>mapToObj(i -> Array.get(value, i)).toList();
        }
        if (type.getName().startsWith("java.")) {
            return ofPlatformObject(value);
        }
        if (type.getName().startsWith("org.hibernate.")) {
            return Fingerprint.fields(value, field -> HIBERNATE_CONTENT.contains(field.getName()));
        }
        if (isOfWrapper(type)) {
            return value instanceof Collection<?> segments
                    ? Arrays.asList(segments.toArray())
                    : Fingerprint.fields(value, field -> WRAPPER_CONTENT.contains(field.getName()));
        }
        if (IS_COROUTINE.get(type)) {
            return children(value);
        }
        if (IS_OPAQUE.get(type)) {
            return List.of();
        }
        List<@Nullable Object> content = new ArrayList<>(Fingerprint.fields(value, ObjectContent::isContent));
        if (value instanceof AbstractMap || value instanceof AbstractCollection) {
            content.addAll(ofPlatformObject(value));
        } else if (IS_MULTIMAP.get(type)) {
            content.addAll(ofMultimap(value));
        }
        return content;
    }

    private static List<@Nullable Object> ofMultimap(Object multimap) {
        try {
            List<@Nullable Object> content = new ArrayList<>();
            for (String view : List.of("keys", "values")) {
                Method getter = multimap.getClass().getMethod(view);
                getter.trySetAccessible();
                content.addAll(ofPlatformObject(getter.invoke(multimap)));
            }
            return content;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the entries of " + multimap.getClass().getName() + " cannot be read", e);
        }
    }

    /** A step that launches a coroutine in the scope of its workflow is recorded before that has run. */
    private static List<@Nullable Object> children(Object coroutine) {
        try {
            Method getter = coroutine.getClass().getMethod("getChildren");
            Iterator<?> all = (Iterator<?>) getter.getReturnType().getMethod("iterator")
                    .invoke(getter.invoke(coroutine));
            List<@Nullable Object> children = new ArrayList<>();
            all.forEachRemaining(children::add);
            return children;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the children of a coroutine cannot be read", e);
        }
    }

    /** Whether it is a wrapper of MyBatis-Plus, or a part of its conditions. */
    public static boolean isOfWrapper(Class<?> type) {
        return type.getName().startsWith("com.baomidou.") && type.getName().contains(".conditions.");
    }

    private static boolean isContent(Field field) {
        boolean mayBeCache = Modifier.isTransient(field.getModifiers()) || field.getName().startsWith("$$_");
        return !mayBeCache || !CACHE.matcher(field.getName()).matches() && !isOfLibrary(field.getDeclaringClass());
    }

    /** The transient fields of collections hold their views. */
    private static boolean isOfLibrary(Class<?> type) {
        return type.getName().matches("(kotlinx?|com\\.google\\.common|org\\.(apache|springframework))\\..*");
    }

    private static List<@Nullable Object> ofPlatformObject(Object value) {
        try {
            if (value instanceof Collection<?> items) {
                return Arrays.asList(items.toArray());
            }
            if (value instanceof Map<?, ?> map) {
                return Stream.<@Nullable Object>concat(Stream.of(map.keySet().toArray()),
                        Stream.of(map.values().toArray())).toList();
            }
        } catch (ConcurrentModificationException | ArrayIndexOutOfBoundsException sharedWithOtherThreads) {
            return List.of();
        } catch (UnsupportedOperationException cannotBeIterated) {
            // As the queues of a Caffeine cache.
            return List.of();
        }
        if (value instanceof Iterator) {
            // Its position is hidden, so it never counts as unchanged.
            return List.of(new Object());
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            return Arrays.<@Nullable Object>asList(entry.getKey(), entry.getValue());
        }
        if (value instanceof Optional<?> optional) {
            return Collections.singletonList(optional.orElse(null));
        }
        if (value instanceof Date date) {
            return List.of(date.getTime());
        }
        if (value instanceof Calendar calendar) {
            return List.of(calendar.getTimeInMillis());
        }
        if (value instanceof AtomicReference<?> reference) {
            return Collections.singletonList(reference.get());
        }
        if (value instanceof Future<?> future) {
            return List.of(future.isDone());
        }
        return value instanceof Number || value instanceof CharSequence
                || DESCRIBED.matcher(value.getClass().getName()).matches()
                        ? List.of(value.toString())
                        : List.of();
    }
}

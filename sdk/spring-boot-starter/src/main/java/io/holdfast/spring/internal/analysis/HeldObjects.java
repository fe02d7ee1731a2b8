package io.holdfast.spring.internal.analysis;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.util.ReflectionUtils;

/** Finds objects that are no beans, such as HTTP clients: in the fields of a bean, and behind the proxy of an {@code @HttpExchange} interface. For one thread. */
public final class HeldObjects {

    /** Through objects of the application and their collections. */
    private static final int MAX_DEPTH = 5;
    private static final int MAX_ELEMENTS = 100;
    private static final int PAYLOAD_DEPTH = 200;
    /** The code of such a proxy, and its adapters to the clients. */
    private static final List<String> PROXY_CODE = List.of("org.springframework.web.service.invoker.",
            "org.springframework.web.client.support.", "org.springframework.web.reactive.function.client.support.");
    /** From the interceptor of a proxy to its client. */
    private static final int PROXY_DEPTH = 10;

    /** Those whose elements are in memory. */
    private static final Pattern CONTAINER = Pattern
            .compile(
                    "(java\\.util|kotlin\\.collections|com\\.google\\.common\\.collect|org\\.springframework\\.util)\\..*");
    private static final Pattern HOLDER = Pattern.compile("kotlin\\.(Pair|Triple|\\w*LazyImpl)");

    private final Predicate<Object> isWanted;
    private final int maxElements;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<Object> found = new ArrayList<>();

    private HeldObjects(Predicate<Object> isWanted, int maxElements) {
        this.isWanted = isWanted;
        this.maxElements = maxElements;
    }

    public static List<Object> of(Object bean, Predicate<Object> isWanted) {
        HeldObjects search = new HeldObjects(isWanted, MAX_ELEMENTS);
        search.visit(AdviceChain.singletonTarget(bean), MAX_DEPTH);
        return search.found;
    }

    /** The object, and all that the search reaches from it. */
    public static Set<Object> all(Object owner) {
        return reached(owner, MAX_ELEMENTS, MAX_DEPTH);
    }

    /** The same for a payload, whose size is limited already. */
    public static Set<Object> inPayload(Object payload) {
        return reached(payload, Integer.MAX_VALUE, PAYLOAD_DEPTH);
    }

    private static Set<Object> reached(Object owner, int maxElements, int depth) {
        HeldObjects search = new HeldObjects(value -> false, maxElements);
        search.visit(owner, depth);
        return search.seen;
    }

    private void visit(@Nullable Object value, int depth) {
        if (value == null || depth < 0 || !seen.add(value)) {
            return;
        }
        String type = value.getClass().getName();
        if (value instanceof Advised proxy) {
            Stream.of(proxy.getAdvisors()).map(advisor -> advisor.getAdvice())
                    .filter(advice -> isProxyCode(advice.getClass().getName()))
                    .forEach(advice -> visit(advice, PROXY_DEPTH));
        } else if (isWanted.test(value)) {
            found.add(value);
        } else if (value instanceof Object[] || CONTAINER.matcher(type).matches()) {
            elements(value).forEach(element -> visit(element, depth - 1));
        } else if (isProxyCode(type) || !ReachableCode.isLibrary(type) || HOLDER.matcher(type).matches()) {
            fields(value).forEach(content -> visit(content, depth - 1));
        }
    }

    private static boolean isProxyCode(String type) {
        return PROXY_CODE.stream().anyMatch(type::startsWith);
    }

    private List<?> elements(Object container) {
        try {
            Object values = container instanceof Map<?, ?> map ? map.values() : container;
            if (container instanceof Object[] array) {
                values = Arrays.asList(array);
            } else if (container instanceof Optional<?> optional) {
                values = optional.stream().toList();
            } else if (container instanceof AtomicReference<?> reference) {
                values = Collections.singletonList(reference.get());
            }
            return values instanceof Collection<?> all ? all.stream().limit(maxElements).toList() : List.of();
        } catch (RuntimeException changedMeanwhile) {
            return List.of();
        }
    }

    private static List<@Nullable Object> fields(Object owner) {
        List<@Nullable Object> values = new ArrayList<>();
        try {
            ReflectionUtils.doWithFields(owner.getClass(), field -> values.add(field.get(owner)),
                    field -> !field.getType().isPrimitive() && field.trySetAccessible());
        } catch (IllegalStateException absentLibrary) {
            // The class has a field of a type that is not on the class path.
        }
        return values;
    }

    /** Makes an immutable client equal to a changed copy of it, because its holders cannot be given another one. */
    public static void overwrite(Object client, Object copy) {
        ReflectionUtils.doWithFields(client.getClass(), field -> field.set(client, field.get(copy)),
                (Field field) -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible());
    }
}

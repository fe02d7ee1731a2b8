package io.holdfast.agent.hook;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reflective access to methods and fields of any visibility. A {@link Class} as the target selects its static members. Thread-safe. */
public final class Members {

    private static final ClassValue<Map<String, List<Overload>>> METHODS = new ClassValue<Map<String, List<Overload>>>() {
        @Override
        protected Map<String, List<Overload>> computeValue(Class<?> type) {
            List<Method> methods = new ArrayList<>(Arrays.asList(type.getMethods()));
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                methods.addAll(Arrays.asList(each.getDeclaredMethods()));
            }
            return methods.stream().collect(
                    Collectors.groupingBy(Method::getName, Collectors.mapping(Overload::new, Collectors.toList())));
        }
    };

    private static final ClassValue<Map<String, Field>> FIELDS = new ClassValue<Map<String, Field>>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
            Map<String, Field> fields = new HashMap<>();
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                Stream.of(each.getDeclaredFields()).forEach(field -> fields.putIfAbsent(field.getName(), field));
            }
            return fields;
        }
    };

    private Members() {
    }

    /** Like {@link #call}, for a result that is never null. */
    public static Object get(Object target, String method, @Nullable Object... arguments) {
        return Objects.requireNonNull(call(target, method, arguments), method);
    }

    /** Rethrows the exception of the method unchanged, even a checked one, because the client depends on its type. */
    public static @Nullable Object call(Object target, String name, @Nullable Object... arguments) {
        return invokeByName(typeOf(target), target, name, arguments);
    }

    /** Like {@link #get}, for a target whose class is not accessible, as in the JDK's modules. */
    public static Object getThrough(Class<?> api, Object target, String method, @Nullable Object... arguments) {
        return Objects.requireNonNull(invokeByName(api, target, method, arguments), method);
    }

    private static @Nullable Object invokeByName(Class<?> type, Object target, String name,
            @Nullable Object[] arguments) {
        for (Overload overload : METHODS.get(type).getOrDefault(name, Collections.emptyList())) {
            if (overload.accepts(arguments)) {
                return invoke(overload.method, target, arguments);
            }
        }
        throw missing(target, name);
    }

    /** Like {@link #call}, for an overload that its arguments do not determine. */
    public static @Nullable Object invoke(Method method, Object target, @Nullable Object... arguments) {
        try {
            return open(method).invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw Members.<RuntimeException>rethrow(e.getTargetException());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    public static boolean has(Object target, String member) {
        return METHODS.get(typeOf(target)).containsKey(member) || FIELDS.get(typeOf(target)).containsKey(member);
    }

    public static @Nullable Object field(Object target, String name) {
        return read(target, findField(target, name));
    }

    public static @Nullable Object read(Object target, Field field) {
        try {
            return open(field).get(target);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    public static void setField(Object target, String name, @Nullable Object value) {
        try {
            findField(target, name).set(target, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Field findField(Object target, String name) {
        Field field = FIELDS.get(typeOf(target)).get(name);
        if (field == null) {
            throw missing(target, name);
        }
        return open(field);
    }

    /** Each {@code setAccessible} would check the module again. */
    private static <T extends AccessibleObject> T open(T member) {
        if (!member.isAccessible()) {
            member.setAccessible(true);
        }
        return member;
    }

    private static Class<?> typeOf(Object target) {
        return target instanceof Class ? (Class<?>) target : target.getClass();
    }

    private static IllegalStateException missing(Object target, String member) {
        return new IllegalStateException(
                "Holdfast agent: this version of " + typeOf(target).getName() + " has no " + member);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> T rethrow(Throwable failure) throws T {
        throw (T) failure;
    }
}

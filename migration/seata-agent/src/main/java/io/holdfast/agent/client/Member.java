package io.holdfast.agent.client;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A method or field of any visibility, which is looked up once for each class of its targets. Keep it in a constant. A {@link Class} as the
 * target selects a static member. Thread-safe.
 */
public final class Member {

    private static final MethodType UNIFORM = MethodType.methodType(Object.class, Object.class, Object[].class);

    private final String name;
    private final ClassValue<Optional<MethodHandle>> handles;

    private Member(String name, Lookup lookup) {
        this.name = name;
        this.handles = new ClassValue<Optional<MethodHandle>>() {
            @Override
            protected Optional<MethodHandle> computeValue(Class<?> type) {
                try {
                    return Optional.ofNullable(lookup.find(type));
                } catch (IllegalAccessException e) {
                    throw new UnsupportedClientException("access to " + type.getName() + "." + name, e);
                }
            }
        };
    }

    public static Member method(String name, Class<?>... parameterTypes) {
        return method(name, method -> Arrays.equals(method.getParameterTypes(), parameterTypes));
    }

    /** For a method whose parameters have types of the client. It must have no overload with as many parameters. */
    public static Member method(String name, int parameterCount) {
        return method(name, method -> method.getParameterCount() == parameterCount);
    }

    /** For an overload that the number of its parameters does not determine. */
    public static Member method(String name, Predicate<Method> signature) {
        return new Member(name, type -> {
            Method method = findMethod(type, each -> each.getName().equals(name) && signature.test(each));
            return method == null ? null : adapt(MethodHandles.lookup().unreflect(open(method)), method.getModifiers());
        });
    }

    /** Reads a field. */
    public static Member field(String name) {
        return new Member(name, type -> {
            Field field = findField(type, name);
            return field == null
                    ? null
                    : adapt(MethodHandles.lookup().unreflectGetter(open(field)), field.getModifiers());
        });
    }

    /** Assigns its one argument to a field. */
    public static Member fieldSetter(String name) {
        return new Member(name, type -> {
            Field field = findField(type, name);
            return field == null
                    ? null
                    : adapt(MethodHandles.lookup().unreflectSetter(open(field)), field.getModifiers());
        });
    }

    /** For a member that only some client versions have. */
    public boolean existsIn(Object target) {
        return handles.get(typeOf(target)).isPresent();
    }

    /** Like {@link #call}, for a result that is never null. */
    public Object get(Object target, @Nullable Object... arguments) {
        return Objects.requireNonNull(call(target, arguments), name);
    }

    /** Rethrows the exception of a method unchanged, even a checked one, because the client depends on its type. */
    public @Nullable Object call(Object target, @Nullable Object... arguments) {
        Class<?> type = typeOf(target);
        MethodHandle handle = handles.get(type)
                .orElseThrow(() -> new UnsupportedClientException(type.getName() + "." + name, null));
        try {
            return (Object) handle.invokeExact(target, arguments);
        } catch (Throwable e) {
            throw Member.<RuntimeException>rethrow(e);
        }
    }

    private static @Nullable Method findMethod(Class<?> type, Predicate<Method> filter) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Method method : each.getDeclaredMethods()) {
                if (filter.test(method)) {
                    return method;
                }
            }
        }
        // A default method of an interface.
        return Arrays.stream(type.getMethods()).filter(filter).findFirst().orElse(null);
    }

    private static @Nullable Field findField(Class<?> type, String name) {
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (field.getName().equals(name)) {
                    return field;
                }
            }
        }
        return null;
    }

    private static MethodHandle adapt(MethodHandle handle, int modifiers) {
        MethodHandle withTarget = Modifier.isStatic(modifiers)
                ? MethodHandles.dropArguments(handle.asFixedArity(), 0, Object.class)
                : handle.asFixedArity();
        return withTarget.asSpreader(Object[].class, withTarget.type().parameterCount() - 1).asType(UNIFORM);
    }

    private static <T extends AccessibleObject> T open(T member) {
        member.setAccessible(true);
        return member;
    }

    private static Class<?> typeOf(Object target) {
        return target instanceof Class ? (Class<?>) target : target.getClass();
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> T rethrow(Throwable failure) throws T {
        throw (T) failure;
    }

    @FunctionalInterface
    private interface Lookup {

        @Nullable
        MethodHandle find(Class<?> type) throws IllegalAccessException;
    }
}

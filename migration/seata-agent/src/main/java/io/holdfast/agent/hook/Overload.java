package io.holdfast.agent.hook;

import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A method that {@link Members} selects by the classes of its arguments. Immutable. */
final class Overload {

    final Method method;
    private final Class<?>[] declared;
    private final Class<?>[] boxed;

    Overload(Method method) {
        this.method = method;
        declared = method.getParameterTypes();
        boxed = Stream.of(declared)
                .map(type -> type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type)
                .toArray(Class<?>[]::new);
    }

    boolean accepts(@Nullable Object[] arguments) {
        if (declared.length != arguments.length) {
            return false;
        }
        for (int i = 0; i < declared.length; i++) {
            if (arguments[i] == null ? declared[i].isPrimitive() : !boxed[i].isInstance(arguments[i])) {
                return false;
            }
        }
        return true;
    }
}

package io.holdfast.agent.value;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.holdfast.agent.hook.Members;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares a value with the type arguments of its declaration, which reflection does not enforce. */
public final class DeclaredTypes {

    private static final TypeFactory TYPES = TypeFactory.defaultInstance();

    private final Set<Object> path = Collections.newSetFromMap(new IdentityHashMap<>());

    private DeclaredTypes() {
    }

    /** Consults each declaration of the method, because that of a proxy has no type arguments. */
    public static boolean admit(Object bean, Method method, int parameter, @Nullable Object argument) {
        return admitIn(TYPES.constructType(bean.getClass()), method, parameter, argument);
    }

    private static boolean admitIn(@Nullable JavaType owner, Method method, int parameter, @Nullable Object argument) {
        return owner == null || Stream.of(owner.getRawClass().getDeclaredMethods())
                .filter(each -> each.getName().equals(method.getName())
                        && Arrays.equals(each.getParameterTypes(), method.getParameterTypes()))
                .allMatch(each -> new DeclaredTypes().fits(argument,
                        TYPES.resolveMemberType(each.getGenericParameterTypes()[parameter], owner.getBindings())))
                && admitIn(owner.getSuperClass(), method, parameter, argument)
                && owner.getInterfaces().stream().allMatch(each -> admitIn(each, method, parameter, argument));
    }

    private boolean fits(@Nullable Object value, JavaType type) {
        if (value == null || type.isPrimitive() || !path.add(value)) {
            return true;
        }
        boolean fits = type.getRawClass().isInstance(value) && partsFit(value, type);
        path.remove(value);
        return fits;
    }

    private boolean partsFit(Object value, JavaType type) {
        if (type.isMapLikeType()) {
            return ((Map<?, ?>) value).entrySet().stream()
                    .allMatch(entry -> fits(entry.getKey(), type.getKeyType())
                            && fits(entry.getValue(), type.getContentType()));
        }
        if (Equivalence.isSequence(value)) {
            JavaType element = type.isContainerType() ? type.getContentType() : type.containedTypeOrUnknown(0);
            return Equivalence.elements(value).stream().allMatch(each -> fits(each, element));
        }
        return value instanceof Map || !Equivalence.hasProperties(value) || Equivalence.fields(type.getRawClass())
                .filter(field -> !Modifier.isTransient(field.getModifiers()))
                .allMatch(field -> fits(Members.field(value, field.getName()),
                        TYPES.resolveMemberType(field.getGenericType(),
                                type.findSuperType(field.getDeclaringClass()).getBindings())));
    }
}

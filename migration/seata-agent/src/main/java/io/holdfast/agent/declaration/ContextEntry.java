package io.holdfast.agent.declaration;

import io.holdfast.agent.hook.Members;
import io.holdfast.agent.protocol.Veto;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A value that {@code @BusinessActionContextParameter} selects for phase 2. */
final class ContextEntry {

    final String key;
    final Object value;
    private final Class<?> declared;

    private ContextEntry(String key, Object value, Class<?> declared) {
        this.declared = declared;
        this.key = key;
        this.value = value;
    }

    static List<ContextEntry> of(Method method, @Nullable Object[] arguments) {
        List<ContextEntry> entries = new ArrayList<>();
        Annotation[][] annotations = method.getParameterAnnotations();
        for (int i = 0; i < annotations.length; i++) {
            Object argument = arguments[i];
            Class<?> declared = method.getParameterTypes()[i];
            Stream.of(annotations[i]).filter(Marker.PARAMETER::is)
                    .forEach(each -> collect(each, "", declared, argument, entries));
        }
        return entries;
    }

    /** JSON does not name the class, so phase 2 would create the declared one. */
    boolean isOfSubclass() {
        return !declared.isPrimitive() && !declared.isEnum() && !declared.equals(value.getClass())
                && (!declared.getName().startsWith("java.") || declared.equals(Date.class));
    }

    boolean changesAsDeclared() {
        return RoundTrip.changesAs(declared, value);
    }

    private static void collect(Annotation annotation, String defaultKey, Class<?> declared, @Nullable Object annotated,
            List<ContextEntry> entries) {
        Object value = select(annotated, (Integer) Members.get(annotation, "index"));
        if (value == null) {
            return;
        }
        if ((Boolean) Members.get(annotation, "isParamInProperty")) {
            if (Types.isGenerated(value.getClass()) || value.getClass().getName().contains("$HibernateProxy")) {
                throw new IllegalStateException(
                        Veto.refuse("isParamInProperty would store the empty fields of the proxy "
                                + value.getClass().getName() + ". Pass a plain object"));
            }
            for (Field field : Types.instanceFieldsOf(value.getClass())) {
                Stream.of(field.getAnnotations()).filter(Marker.PARAMETER::is)
                        .forEach(
                                each -> collect(each, field.getName(), field.getType(),
                                        Members.field(value, field.getName()), entries));
            }
        } else {
            entries.add(new ContextEntry(keyOf(annotation, defaultKey), value, declared));
        }
    }

    static String keyOf(Annotation annotation, String defaultKey) {
        return Stream.of("paramName", "value").filter(name -> Members.has(annotation, name))
                .map(name -> (String) Members.get(annotation, name)).filter(key -> !key.isEmpty()).findFirst()
                .orElse(defaultKey);
    }

    private static @Nullable Object select(@Nullable Object value, int index) {
        if (index < 0 || !(value instanceof List)) {
            return value;
        }
        List<?> list = (List<?>) value;
        return index < list.size() ? list.get(index) : null;
    }
}

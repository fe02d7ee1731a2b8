package io.holdfast.spring.internal.analysis;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Finds the templates that a bean of the application has created for itself. */
public final class BeanFields {

    private BeanFields() {
    }

    /** @param isSelected tests the declared type of a field */
    public static void forEach(Object bean, Predicate<Class<?>> isSelected, Consumer<@Nullable Object> action) {
        if (bean.getClass().getName().startsWith("org.springframework.")) {
            return;
        }
        try {
            ReflectionUtils.doWithFields(bean.getClass(), field -> action.accept(field.get(bean)),
                    field -> isSelected.test(field.getType()) && field.trySetAccessible());
        } catch (IllegalStateException absentLibrary) {
            // The class has a field of a type that is not on the class path.
        }
    }
}

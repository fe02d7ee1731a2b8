package io.holdfast.spring.internal.check;

import io.holdfast.client.TransactionContext;
import io.holdfast.spring.internal.analysis.ReachableCode.UsedField;
import io.holdfast.spring.internal.analysis.Supertypes;
import io.holdfast.spring.internal.propagation.JoinedTasks;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ReflectionUtils;

/** Inspects the coroutine dispatchers in the fields that a body uses. */
final class DispatcherFields {

    /** A name, because the class cannot be loaded without Kotlin. */
    private static final String SCOPE_ELEMENT = "io.holdfast.spring.internal.propagation.ScopeElement";

    private DispatcherFields() {
    }

    /** Whether a field holds a dispatcher whose threads get no transaction, alone or in a context without the element. */
    static boolean carriesNothing(UsedField used) {
        List<Object> context = elementsOf(valueOf(used));
        return context.stream().noneMatch(element -> Supertypes.of(element.getClass())
                .anyMatch(type -> type.getName().equals(SCOPE_ELEMENT)))
                && context.stream().anyMatch(DispatcherFields::isPlainDispatcher);
    }

    static boolean isLimited(UsedField used) {
        return carriesNothing(used) && elementsOf(valueOf(used)).stream()
                .anyMatch(element -> element.getClass().getName().endsWith(".LimitedDispatcher"));
    }

    private static List<Object> elementsOf(@Nullable Object context) {
        if (context == null || !context.getClass().getName().equals("kotlin.coroutines.CombinedContext")) {
            return context == null ? List.of() : List.of(context);
        }
        DirectFieldAccessor parts = new DirectFieldAccessor(context);
        return Stream.of("left", "element").filter(parts::isReadableProperty)
                .flatMap(part -> elementsOf(parts.getPropertyValue(part)).stream()).toList();
    }

    private static boolean isPlainDispatcher(Object value) {
        String type = value.getClass().getName();
        if (type.equals("kotlinx.coroutines.ExecutorCoroutineDispatcherImpl")) {
            DirectFieldAccessor fields = new DirectFieldAccessor(value);
            Object executor = fields.isReadableProperty("executor") ? fields.getPropertyValue("executor") : null;
            return executor != null && !JoinedTasks.mayCarry(executor)
                    && executor.getClass().getNestHost() != TransactionContext.class;
        }
        return type.matches("kotlinx\\.coroutines\\.(scheduling\\..*|.*\\.LimitedDispatcher)");
    }

    /** This initializes the class of a static dispatcher, as the first call of the body would. */
    private static @Nullable Object valueOf(UsedField used) {
        Field field = used.field();
        return Modifier.isStatic(field.getModifiers())
                && field.getType().getName().matches("kotlinx?\\.coroutines\\.\\w*Coroutine(Dispatcher|Context)")
                && field.trySetAccessible() ? ReflectionUtils.getField(field, null) : used.value();
    }
}

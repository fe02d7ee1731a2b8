package io.holdfast.spring;

import io.holdfast.client.TransactionContext;
import io.holdfast.spring.ReachableCode.UsedField;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.util.ReflectionUtils;

/** Inspects the coroutine dispatchers in the fields that a body uses. */
final class DispatcherFields {

    private DispatcherFields() {
    }

    /** Whether a field holds a dispatcher whose threads get no transaction. */
    static boolean carriesNothing(UsedField used) {
        Object value = valueOf(used);
        String type = value == null ? "" : value.getClass().getName();
        if (value != null && type.equals("kotlinx.coroutines.ExecutorCoroutineDispatcherImpl")) {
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

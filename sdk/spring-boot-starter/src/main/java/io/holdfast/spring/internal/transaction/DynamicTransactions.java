package io.holdfast.spring.internal.transaction;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The transactions of dynamic-datasource's {@code @DSTransactional}, of which Spring knows nothing. */
public final class DynamicTransactions {

    private static final String CONTEXT = "com.baomidou.dynamic.datasource.tx.TransactionContext";
    private static final @Nullable Method ID = ClassUtils.isPresent(CONTEXT, DynamicTransactions.class.getClassLoader())
            ? ReflectionUtils.findMethod(
                    ClassUtils.resolveClassName(CONTEXT, DynamicTransactions.class.getClassLoader()), "getXID")
            : null;

    private DynamicTransactions() {
    }

    /** Whether one is open on this thread. */
    public static boolean isOpen() {
        return ID != null && ReflectionUtils.invokeMethod(ID, null) instanceof String id && !id.isEmpty();
    }
}

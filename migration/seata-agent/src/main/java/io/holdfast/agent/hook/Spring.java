package io.holdfast.agent.hook;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Questions to Spring, if the application has it. Use it only after Seata's client has loaded. */
public final class Spring {

    private static final @Nullable Class<?> CONTEXT = find("transaction.support.TransactionSynchronizationManager");
    private static final @Nullable Class<?> ASYNC = find("scheduling.annotation.Async");
    private static final @Nullable Class<?> PROXIES = find("aop.support.AopUtils");
    private static final @Nullable Class<?> ANNOTATIONS = find("core.annotation.AnnotatedElementUtils");

    private Spring() {
    }

    public static boolean isInTransaction() {
        return CONTEXT != null && (Boolean) Members.get(CONTEXT, "isActualTransactionActive");
    }

    public static boolean isInWritingTransaction() {
        return CONTEXT != null && isInTransaction() && !(Boolean) Members.get(CONTEXT, "isCurrentTransactionReadOnly");
    }

    /** The callbacks of this thread's transaction. */
    public static List<?> synchronizations() {
        return CONTEXT != null && (Boolean) Members.get(CONTEXT, "isSynchronizationActive")
                ? (List<?>) Members.get(CONTEXT, "getSynchronizations")
                : Collections.emptyList();
    }

    /** The holders of the connections and sessions of this thread. */
    public static Collection<?> boundResources() {
        return CONTEXT == null
                ? Collections.emptyList()
                : ((Map<?, ?>) Members.get(CONTEXT, "getResourceMap")).values();
    }

    /** The connections that the transaction of this thread has taken. */
    public static Map<DataSource, Connection> boundConnections() {
        Map<DataSource, Connection> connections = new HashMap<>();
        ((Map<?, ?>) Members.get(Objects.requireNonNull(CONTEXT), "getResourceMap")).forEach((key, holder) -> {
            if (key instanceof DataSource && Members.has(holder, "hasConnection")
                    && (Boolean) Members.get(holder, "hasConnection")) {
                connections.put((DataSource) key, (Connection) Members.get(holder, "getConnection"));
            }
        });
        return connections;
    }

    public static Class<?> targetClassOf(Object bean) {
        return PROXIES == null ? bean.getClass() : (Class<?>) Members.get(PROXIES, "getTargetClass", bean);
    }

    /** Whether {@code @Async} applies to a method of a bean or of its proxy. */
    public static boolean isAsynchronous(Object bean, Method method) {
        if (ASYNC == null || PROXIES == null || ANNOTATIONS == null) {
            return false;
        }
        Class<?> type = targetClassOf(bean);
        return (Boolean) Members.get(ANNOTATIONS, "hasAnnotation", type, ASYNC)
                || (Boolean) Members.get(ANNOTATIONS, "hasAnnotation",
                        Members.get(PROXIES, "getMostSpecificMethod", method, type), ASYNC);
    }

    private static @Nullable Class<?> find(String name) {
        try {
            return Class.forName("org.springframework." + name, true,
                    Seata.context().getClassLoader());
        } catch (ClassNotFoundException e) {
            return null;
        }
    }
}

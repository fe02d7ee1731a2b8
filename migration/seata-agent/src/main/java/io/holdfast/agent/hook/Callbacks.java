package io.holdfast.agent.hook;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.BiConsumer;

/** Wraps the callbacks whose failures a framework discards. */
public final class Callbacks {

    private Callbacks() {
    }

    /** The returned callback reports each failure, and then rethrows it. */
    public static Object observe(Class<?> type, Object callback, BiConsumer<Method, Throwable> report) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (proxy, method, arguments) -> {
            try {
                return method.invoke(callback, arguments);
            } catch (InvocationTargetException e) {
                report.accept(method, e.getTargetException());
                throw e.getTargetException();
            }
        });
    }
}

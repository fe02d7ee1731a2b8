package io.holdfast.agent.hook;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Wraps the callbacks that an application passes to a framework. */
public final class Callbacks {

    private Callbacks() {
    }

    /** @param enter runs before each call, and returns the code to run after it */
    public static Object around(Class<?> type, Object callback, Supplier<Runnable> enter) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, (proxy, method, arguments) -> {
            Runnable leave = enter.get();
            try {
                return method.invoke(callback, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            } finally {
                leave.run();
            }
        });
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

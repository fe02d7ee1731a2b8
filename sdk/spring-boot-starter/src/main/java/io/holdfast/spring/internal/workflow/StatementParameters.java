package io.holdfast.spring.internal.workflow;

import java.io.InputStream;
import java.io.Reader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.PreparedStatement;
import java.sql.SQLXML;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.ReflectionUtils;

/** The parameters that were set on a prepared statement, for another one with the same SQL. For one thread. */
final class StatementParameters {

    /** Values that are consumed, or that belong to their connection. */
    private static final List<Class<?>> SINGLE_USE = List.of(InputStream.class, Reader.class, Array.class, Blob.class,
            Clob.class, SQLXML.class);

    private record Setter(Method method, List<?> arguments) {}

    private final List<Setter> setters = new ArrayList<>();
    private boolean areRepeatable;

    /** Returns the statement to set the parameters on. */
    PreparedStatement recording(PreparedStatement statement) {
        areRepeatable = true;
        return (PreparedStatement) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{PreparedStatement.class}, (proxy, method, arguments) -> {
                    if (method.getName().startsWith("set") && arguments != null) {
                        setters.add(new Setter(method, Stream.of(arguments).toList()));
                        areRepeatable &= Stream.of(arguments)
                                .noneMatch(value -> SINGLE_USE.stream().anyMatch(type -> type.isInstance(value)));
                    } else if (method.getName().equals("unwrap")) {
                        areRepeatable = false;
                    }
                    try {
                        return method.invoke(statement, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    boolean areRepeatable() {
        return areRepeatable;
    }

    void applyTo(PreparedStatement statement) {
        for (Setter setter : setters) {
            ReflectionUtils.invokeMethod(setter.method(), statement, setter.arguments().toArray());
        }
    }
}

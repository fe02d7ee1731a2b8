package io.holdfast.spring.internal.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A connection that reads and refuses to write. It is opened when it is needed first. Belongs to one thread. */
public final class ReadingConnection implements InvocationHandler {

    /** Opens the connection that does the reading. */
    public interface Source {
        Connection getConnection() throws SQLException;
    }

    private final Source database;
    private final Supplier<RuntimeException> refusal;
    private @Nullable Connection opened;

    /** @param refusal is thrown instead of a write */
    public ReadingConnection(Source database, Supplier<RuntimeException> refusal) {
        this.database = database;
        this.refusal = refusal;
    }

    public Connection handle() {
        return proxy(Connection.class, this);
    }

    public void close() throws SQLException {
        Connection present = opened;
        opened = null;
        if (present != null) {
            present.close();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type
                .cast(Proxy.newProxyInstance(ReadingConnection.class.getClassLoader(), new Class<?>[]{type}, handler));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // a handle equals itself only
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        switch (method.getName()) {
            case "close" :
                return null;
            case "isClosed" :
                return false;
            case "equals" :
                return arguments != null && proxy == arguments[0];
            case "hashCode" :
                return System.identityHashCode(proxy);
            case "toString" :
                return "read-only connection";
            case "prepareCall" :
                throw refusal.get();
            case "prepareStatement" :
                requireReading(arguments);
                break;
            default :
                break;
        }
        Object result = call(connection(), method, arguments);
        return method.getName().equals("createStatement")
                ? reading((Statement) Objects.requireNonNull(result))
                : result;
    }

    private Connection connection() throws SQLException {
        Connection present = opened;
        if (present == null) {
            present = database.getConnection();
            opened = present;
        }
        return present;
    }

    private Statement reading(Statement statement) {
        return proxy(Statement.class, (proxy, method, arguments) -> {
            if (method.getName().startsWith("execute") || method.getName().equals("addBatch")) {
                requireReading(arguments);
            }
            return call(statement, method, arguments);
        });
    }

    private void requireReading(@Nullable Object @Nullable [] arguments) throws SQLException {
        if (arguments != null && arguments[0] instanceof String sql
                && (!SqlText.onlyReads(sql) || WritingFunctions.areCalledBy(sql, connection()))) {
            throw refusal.get();
        }
    }

    private static @Nullable Object call(Object target, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }
}

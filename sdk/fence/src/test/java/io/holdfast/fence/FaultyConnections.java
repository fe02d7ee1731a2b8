package io.holdfast.fence;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Connections to a real database that misbehave at a certain statement. Their sessions stay open until this is closed. */
final class FaultyConnections implements AutoCloseable {
    private final Pattern trigger;
    private final Fault fault;
    private final Queue<Connection> sessions = new ConcurrentLinkedQueue<>();
    private final DataSource dataSource;
    private volatile boolean isSilent;

    private enum Fault {
        /** After the statement nothing reaches the database any more, not even a disconnect. */
        SILENCE,
        /** The statement succeeds without an effect. */
        NO_EFFECT
    }

    private FaultyConnections(SmallPool.Opening opening, String trigger, Fault fault) {
        this.trigger = Pattern.compile(trigger);
        this.fault = fault;
        dataSource = proxy(DataSource.class, (proxy, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return System.identityHashCode(proxy) == System.identityHashCode(arguments[0]);
            }
            if (!method.getName().equals("getConnection")) {
                throw new UnsupportedOperationException(method.getName());
            }
            Connection session = opening.open();
            sessions.add(session);
            return proxy(Connection.class, (connection, called, values) -> call(session, called, values));
        });
    }

    static FaultyConnections silentAfter(SmallPool.Opening opening, String statement) {
        return new FaultyConnections(opening, statement, Fault.SILENCE);
    }

    static FaultyConnections ignoring(SmallPool.Opening opening, String statement) {
        return new FaultyConnections(opening, statement, Fault.NO_EFFECT);
    }

    DataSource dataSource() {
        return dataSource;
    }

    private @Nullable Object call(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        if (isSilent) {
            if (method.getName().equals("close")) {
                return null;
            }
            throw new SQLException("the network is silent", "08006");
        }
        boolean isTrigger = method.getName().equals("execute") && arguments != null
                && trigger.matcher((String) arguments[0]).lookingAt();
        if (isTrigger && fault == Fault.NO_EFFECT) {
            return false;
        }
        try {
            Object result = method.invoke(target, arguments);
            if (isTrigger) {
                isSilent = true;
            }
            return result instanceof Statement statement && method.getName().equals("createStatement")
                    ? proxy(Statement.class, (proxy, called, values) -> call(statement, called, values))
                    : result;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type
                .cast(Proxy.newProxyInstance(FaultyConnections.class.getClassLoader(), new Class<?>[]{type}, handler));
    }

    @Override
    public void close() throws SQLException {
        for (Connection session : sessions) {
            session.close();
        }
    }
}

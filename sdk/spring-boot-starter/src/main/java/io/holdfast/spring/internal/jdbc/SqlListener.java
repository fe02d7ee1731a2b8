package io.holdfast.spring.internal.jdbc;

import java.sql.Connection;
import java.sql.Statement;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;

/** Shows the SQL of a connection to a listener before it runs. */
public final class SqlListener {

    private SqlListener() {
    }

    public static Connection on(Connection connection, Consumer<String> listener) {
        return on(Connection.class, connection, listener);
    }

    /** Every method of a connection or statement that takes SQL takes it first. */
    private static <T> T on(Class<T> type, T target, Consumer<String> listener) {
        ProxyFactory proxy = new ProxyFactory(type, (MethodInterceptor) call -> {
            String method = call.getMethod().getName();
            if ((method.startsWith("prepare") || method.startsWith("execute") || method.equals("addBatch"))
                    && call.getArguments().length > 0 && call.getArguments()[0] instanceof String sql) {
                listener.accept(sql);
            }
            Object result = call.proceed();
            return method.equals("createStatement") && result instanceof Statement statement
                    ? on(Statement.class, statement, listener)
                    : result;
        });
        proxy.setTarget(target);
        return type.cast(proxy.getProxy(SqlListener.class.getClassLoader()));
    }
}

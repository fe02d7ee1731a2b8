package io.holdfast.spring.internal.jpa;

import java.lang.reflect.Field;
import java.sql.Connection;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.springframework.util.ReflectionUtils;
/** Changes the connection that Hibernate passes to {@code doWork}, for which it has no callback. */
public final class SessionConnections {

    private SessionConnections() {
    }

    /** Returns what restores the original. */
    public static Runnable replace(Connection original, Connection replacement) {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            LogicalConnectionImplementor logical = session.getJdbcCoordinator().getLogicalConnection();
            Field field = ReflectionUtils.findField(logical.getClass(), "physicalConnection", Connection.class);
            if (field != null && field.trySetAccessible()
                    && original.equals(ReflectionUtils.getField(field, logical))) {
                ReflectionUtils.setField(field, logical, replacement);
                return () -> {
                    if (replacement.equals(ReflectionUtils.getField(field, logical))) {
                        ReflectionUtils.setField(field, logical, original);
                    }
                };
            }
        }
        return () -> {
        };
    }
}

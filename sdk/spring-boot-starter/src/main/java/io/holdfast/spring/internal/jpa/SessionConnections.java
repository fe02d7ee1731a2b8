package io.holdfast.spring.internal.jpa;

import java.lang.reflect.Field;
import java.sql.Connection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.springframework.util.ReflectionUtils;
/** Changes the connection that Hibernate passes to {@code doWork}, for which it has no callback. */
public final class SessionConnections {

    private SessionConnections() {
    }

    /**
    * Returns what restores the original.
    *
    * @param isFlushed whether the commit must skip its flush, which would repeat the callbacks of entities that always appear changed
    */
    public static Runnable replace(Connection original, Connection replacement, boolean isFlushed) {
        for (SharedSessionContractImplementor session : OpenSessions.ofThread()) {
            LogicalConnectionImplementor logical = session.getJdbcCoordinator().getLogicalConnection();
            Field field = ReflectionUtils.findField(logical.getClass(), "physicalConnection", Connection.class);
            if (field != null && field.trySetAccessible()
                    && original.equals(ReflectionUtils.getField(field, logical))) {
                ReflectionUtils.setField(field, logical, replacement);
                FlushMode mode = session.getHibernateFlushMode();
                AtomicBoolean isManual = new AtomicBoolean(isFlushed);
                if (isFlushed) {
                    ((Session) session).setHibernateFlushMode(FlushMode.MANUAL);
                }
                return () -> {
                    if (isManual.getAndSet(false)) {
                        ((Session) session).setHibernateFlushMode(mode);
                    }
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

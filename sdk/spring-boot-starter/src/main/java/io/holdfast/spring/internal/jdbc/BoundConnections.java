package io.holdfast.spring.internal.jdbc;

import java.lang.reflect.Field;
import java.sql.Connection;
import java.util.Objects;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.util.ReflectionUtils;

/** Changes the connection that JdbcTemplate and MyBatis get in an open transaction. */
public final class BoundConnections {

    /** The holder has no public setter, and a second holder would lose its timeout and its rollback-only flag. */
    private static final Field CONNECTION = Objects
            .requireNonNull(ReflectionUtils.findField(ConnectionHolder.class, "currentConnection"));

    static {
        ReflectionUtils.makeAccessible(CONNECTION);
    }

    private BoundConnections() {
    }

    /** The holder keeps the replacement while its connection is requested. */
    public static void replace(ConnectionHolder holder, Connection replacement) {
        ReflectionUtils.setField(CONNECTION, holder, replacement);
    }
}

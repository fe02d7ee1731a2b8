package io.holdfast.agent.xa;

import io.holdfast.agent.connection.Driver;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import net.bytebuddy.matcher.ElementMatchers;
import org.jspecify.annotations.Nullable;

/** Protects a branch from calls that reach its connection without passing the client's proxy. */
final class PoolHooks {

    private PoolHooks() {
    }

    static List<Hook> hooks() {
        return Arrays.asList(
                Hook.on(ElementMatchers.namedOneOf("com.alibaba.druid.pool.DruidPooledConnection",
                        "com.zaxxer.hikari.pool.ProxyConnection"), ElementMatchers.named("close"),
                        PoolHooks::beforeReturn),
                Hook.on(Driver.connections(), ElementMatchers.named("setAutoCommit"), PoolHooks::beforeLocalEnd),
                // MariaDB and MySQL refuse these calls themselves.
                Hook.on(ElementMatchers.named("org.postgresql.jdbc.PgConnection"),
                        ElementMatchers.takesNoArguments().and(ElementMatchers.namedOneOf("commit", "rollback")),
                        PoolHooks::beforeLocalEnd));
    }

    /** The next borrower would write into the branch, as after Druid's {@code removeAbandoned}. */
    private static @Nullable Completion beforeReturn(Call call) {
        Connection pooled = (Connection) call.target();
        Session session = BusySessions.isEmpty() ? null : BusySessions.on(physical(pooled));
        if (session != null) {
            session.lease.abort();
        }
        return null;
    }

    private static Connection physical(Connection pooled) {
        try {
            // After an earlier close, the physical connection can belong to another borrower.
            return pooled.isClosed() ? pooled : pooled.unwrap(Connection.class);
        } catch (SQLException broken) {
            return pooled;
        }
    }

    private static @Nullable Completion beforeLocalEnd(Call call) throws SQLException {
        Session session = BusySessions.on((Connection) call.target());
        if (session != null && !session.lock.isHeldByCurrentThread()) {
            throw session.veto(call.name() + " was called on the unwrapped connection of an XA branch."
                    + " Call it on the connection of the data source");
        }
        return null;
    }
}

package io.holdfast.examples.participant;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.examples.tenant.SqlUsers;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.fence.Dialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** One connection pool for all tenants, because PostgreSQL cannot hold a connection for each. Thread-safe. */
public final class TenantPool extends HikariDataSource {

    private static final ThreadLocal<Tenant> CURRENT = ThreadLocal.withInitial(() -> Tenant.NONE);

    public TenantPool(HikariConfig config) {
        super(config);
    }

    /** Returns a store that takes the tenant from the gid of each call, so that Confirm and Cancel reach the schema of their Try. */
    public FencedStore store() {
        Map<Tenant, BranchFence> fences = new ConcurrentHashMap<>();
        return (delivery, route) -> {
            Tenant tenant = delivery.tenant();
            CURRENT.set(tenant);
            try {
                return fences.computeIfAbsent(tenant, _ -> new BranchFence(this, Dialect.POSTGRESQL)).deliver(delivery,
                        route);
            } finally {
                CURRENT.remove();
            }
        };
    }

    @Override
    public Connection getConnection() throws SQLException {
        Tenant tenant = CURRENT.get();
        if (tenant.isNone()) {
            throw new SQLException("the gid has no tenant; allowed: a prefix such as brand-1:");
        }
        Connection connection = super.getConnection();
        try {
            SqlUsers.switchTo(connection, tenant);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }
}

package io.holdfast.tests.generated;

import io.holdfast.client.TenantSource;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** The tenant of a request in a thread-local variable, and a data source that routes by it. */
final class Tenants implements TenantSource {

    private static final ThreadLocal<@Nullable String> CURRENT = new ThreadLocal<>();

    /** Handles a request of a tenant. */
    static void during(@Nullable String tenant, Runnable request) {
        CURRENT.set(tenant);
        try {
            request.run();
        } finally {
            CURRENT.remove();
        }
    }

    static DataSource routing(DataSource withoutTenant, DataSource ofTenant) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected @Nullable Object determineCurrentLookupKey() {
                return CURRENT.get();
            }
        };
        router.setTargetDataSources(Map.of(Service.TENANT, ofTenant));
        router.setDefaultTargetDataSource(withoutTenant);
        router.initialize();
        return router;
    }

    @Override
    public @Nullable String tenant() {
        return CURRENT.get();
    }

    @Override
    public <T extends @Nullable Object> T callAs(String tenant, Callable<T> work) throws Exception {
        String before = CURRENT.get();
        CURRENT.set(tenant);
        try {
            return work.call();
        } finally {
            CURRENT.set(before);
        }
    }
}

package io.holdfast.fence;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;

/** Recognizes data sources whose connections always lead to the same database. Any other one may route. */
final class FixedDataSources {

    /** Pools and drivers. A subclass counts only if it inherits {@code getConnection}. */
    private static final List<String> POOLS = List.of("com.zaxxer.hikari.", "org.apache.commons.dbcp2.",
            "org.apache.tomcat.dbcp.", "org.apache.tomcat.jdbc.", "com.alibaba.druid.pool.DruidDataSource",
            "com.mchange.v2.c3p0.", "io.agroal.", "oracle.ucp.", "org.postgresql.", "org.mariadb.jdbc.",
            "com.mysql.cj.",
            "org.h2.", "org.springframework.jdbc.datasource.AbstractDriverBasedDataSource",
            "org.springframework.jdbc.datasource.embedded.");
    private static final Set<String> WRAPPERS = Set.of("org.springframework.jdbc.datasource.DelegatingDataSource",
            "org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy",
            "org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy");
    private static final Set<String> URL_GETTERS = Set.of("getJdbcUrl", "getUrl");

    private FixedDataSources() {
    }

    static boolean isFixed(DataSource db) {
        try {
            String provider = db.getClass().getMethod("getConnection").getDeclaringClass().getName();
            if (WRAPPERS.contains(provider)) {
                Method target = Class.forName(provider, false, db.getClass().getClassLoader())
                        .getMethod("getTargetDataSource");
                return target.invoke(db) instanceof DataSource wrapped && isFixed(wrapped);
            }
            return POOLS.stream().anyMatch(provider::startsWith) && !isSharded(db);
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    /** A hint of the calling thread can send a pooled connection of ShardingSphere's driver to any shard. */
    private static boolean isSharded(DataSource pool) throws ReflectiveOperationException {
        if (!ShardedConnections.arePossible()) {
            return false;
        }
        for (Method method : pool.getClass().getMethods()) {
            if (URL_GETTERS.contains(method.getName()) && method.getParameterCount() == 0
                    && method.invoke(pool) instanceof String url && url.startsWith("jdbc:shardingsphere:")) {
                return true;
            }
        }
        return false;
    }
}

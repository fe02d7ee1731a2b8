package io.holdfast.fence.internal;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The settings of a PostgreSQL session that row-level security policies, views, functions and column defaults read. Thread-safe. */
final class PolicySettings {

    /** Custom settings are not listed in pg_settings. Objects of users have OIDs from 16384 on. */
    private static final String NAMES = """
            select distinct found[1] from (
                select concat(pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid)) from pg_policy
                union all select pg_get_ruledef(oid) from pg_rewrite where oid >= 16384
                union all select case when prosrc = '' then pg_get_functiondef(oid) else prosrc end
                from pg_proc where oid >= 16384
                union all select pg_get_expr(adbin, 0) from pg_attrdef where strpos(adbin::text, 'VAR ') = 0
            ) as objects (definition),
            regexp_matches(definition, 'current_setting\\s*\\(\\s*''(\\w+\\.[\\w.]+)''', 'gi') as found""";
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Map<String, String> ofPool = new HashMap<>();
    private volatile Names names;

    private record Names(List<String> all, long readNanos) {}

    PolicySettings(Connection pooled) throws SQLException {
        names = read(pooled);
        for (String name : names.all()) {
            ofPool.put(name, valueOf(name, pooled));
        }
    }

    /** The name of a setting that has another value than in the pool. */
    Optional<String> changedIn(Connection transaction) throws SQLException {
        if (System.nanoTime() - names.readNanos() >= VALID_NANOS) {
            names = read(transaction);
        }
        for (String name : names.all()) {
            if (!valueOf(name, transaction).equals(ofPool.getOrDefault(name, ""))) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    private static Names read(Connection connection) throws SQLException {
        List<String> all = new ArrayList<>();
        try (Statement query = connection.createStatement(); ResultSet rows = query.executeQuery(NAMES)) {
            while (rows.next()) {
                all.add(rows.getString(1));
            }
        }
        return new Names(List.copyOf(all), System.nanoTime());
    }

    /** A setting is null before its first use on a connection, and empty afterwards. */
    private static String valueOf(String name, Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("select coalesce(current_setting(?, true), '')")) {
            query.setString(1, name);
            try (ResultSet row = query.executeQuery()) {
                row.next();
                return row.getString(1);
            }
        }
    }
}

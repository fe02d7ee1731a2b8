package io.holdfast.examples.participant;

import io.holdfast.fence.Dialect;

/** Finds the SQL dialect of a JDBC URL. */
public final class Databases {
    private Databases() {
    }

    /** @throws IllegalArgumentException if the demo does not support the database */
    public static Dialect dialectOf(String jdbcUrl) {
        if (jdbcUrl.startsWith("jdbc:postgresql:")) {
            return Dialect.POSTGRESQL;
        }
        if (jdbcUrl.startsWith("jdbc:mariadb:")) {
            return Dialect.MARIADB;
        }
        throw new IllegalArgumentException("jdbcUrl=" + jdbcUrl + ", allowed: jdbc:postgresql:, jdbc:mariadb:");
    }
}

package io.holdfast.agent.at;

import org.jspecify.annotations.Nullable;

/** The databases whose update counts and savepoints the repairs rely on. */
enum Dialect {

    /** Also MariaDB. */
    MYSQL("`"),
    POSTGRESQL("\"");

    private final String quote;

    Dialect(String quote) {
        this.quote = quote;
    }

    /** Returns null for another database. */
    static @Nullable Dialect of(String dbType) {
        switch (dbType) {
            case "mysql" :
            case "mariadb" :
                return MYSQL;
            case "postgresql" :
                return POSTGRESQL;
            default :
                return null;
        }
    }

    String quote(String identifier) {
        return quote + identifier.replace(quote, quote + quote) + quote;
    }
}

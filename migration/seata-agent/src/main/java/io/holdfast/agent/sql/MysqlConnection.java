package io.holdfast.agent.sql;

import io.holdfast.agent.hook.Members;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/** A connection of MySQL's or MariaDB's driver, with what JDBC does not expose. A pool can pass settings that no URL shows. */
public final class MysqlConnection {

    private static final String AFFECTED_ROWS = "useAffectedRows";

    private enum Kind {
        CONNECTOR_J("com.mysql.cj.jdbc.JdbcConnection"),
        CONNECTOR_J_5("com.mysql.jdbc.MySQLConnection"),
        MARIADB("org.mariadb.jdbc.Connection"),
        MARIADB_2("org.mariadb.jdbc.MariaDbConnection");

        private final String className;

        Kind(String className) {
            this.className = className;
        }
    }

    private final Kind kind;
    private final Object target;

    private MysqlConnection(Kind kind, Object unwrapped) {
        this.kind = kind;
        // A URL with several hosts yields a proxy.
        target = Members.has(unwrapped, "getActiveMySQLConnection")
                ? Members.get(unwrapped, "getActiveMySQLConnection")
                : unwrapped;
    }

    /** Empty for another driver, or if a wrapper hides it. */
    public static Optional<MysqlConnection> of(Connection wrapped) throws SQLException {
        Connection connection = wrapped.unwrap(Connection.class);
        for (ClassLoader loader : Arrays.asList(connection.getClass().getClassLoader(),
                Thread.currentThread().getContextClassLoader())) {
            for (Kind kind : Kind.values()) {
                try {
                    Class<?> type = Class.forName(kind.className, false, loader);
                    if (connection.isWrapperFor(type)) {
                        return Optional.of(new MysqlConnection(kind, connection.unwrap(type)));
                    }
                } catch (ClassNotFoundException absent) {
                    // The application has another driver.
                }
            }
        }
        return Optional.empty();
    }

    /** Whether an update count omits the rows that have kept their values. */
    public boolean countsOnlyChangedRows() {
        switch (kind) {
            case CONNECTOR_J :
                return (Boolean) Members.get(
                        Members.get(Members.get(target, "getPropertySet"), "getBooleanProperty", AFFECTED_ROWS),
                        "getValue");
            case CONNECTOR_J_5 :
                return (Boolean) Members.get(target, "getUseAffectedRows");
            case MARIADB :
                return (Boolean) Members.get(field("conf"), AFFECTED_ROWS);
            case MARIADB_2 :
                return Members.has(field("options"), AFFECTED_ROWS)
                        && Boolean.TRUE.equals(Members.field(field("options"), AFFECTED_ROWS));
        }
        throw new AssertionError(kind);
    }

    /** With the same address, credentials and settings. */
    Connection openAnother() throws SQLException {
        switch (kind) {
            case CONNECTOR_J :
                return (Connection) Members.get(target.getClass(), "getInstance", field("origHostInfo"));
            case CONNECTOR_J_5 :
                return (Connection) Members.get(target, "duplicate");
            case MARIADB :
                return (Connection) Members.get(mariaDbDriver(), "connect", field("conf"));
            case MARIADB_2 :
                return (Connection) Members.get(target.getClass(), "newConnection",
                        Members.get(field("protocol"), "getUrlParser"), null);
        }
        throw new AssertionError(kind);
    }

    private Class<?> mariaDbDriver() throws SQLException {
        try {
            return Class.forName("org.mariadb.jdbc.Driver", true, target.getClass().getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new SQLException(e);
        }
    }

    private Object field(String name) {
        return Objects.requireNonNull(Members.field(target, name), name);
    }
}

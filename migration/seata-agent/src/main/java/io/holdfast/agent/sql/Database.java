package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A database and the address of its server, without credentials. Immutable. */
public final class Database {

    private static final String POSTGRES = "jdbc:postgresql://";

    /** A JDBC URL up to the name of the database. */
    public final String server;
    /** Empty if the connection has selected none. */
    public final String name;

    private Database(String server, String name) {
        this.server = server;
        this.name = name;
    }

    public static Database of(Connection connection) throws SQLException {
        return new Database(serverOf(connection.getMetaData().getURL()), Objects.toString(connection.getCatalog(), ""));
    }

    static String serverOf(String url) {
        int start = url.indexOf("//") + 2;
        int end = start;
        while (end < url.length() && "/?".indexOf(url.charAt(end)) < 0) {
            end++;
        }
        // MySQL's driver also accepts credentials as properties of a host.
        String hosts = start < 2 || url.lastIndexOf("password=", end) >= 0
                ? ""
                : url.substring(Math.max(start, url.lastIndexOf('@', end) + 1), end);
        return (url.startsWith("jdbc:postgresql:") ? POSTGRES : "jdbc:mysql://") + hosts + "/";
    }

    public boolean isPostgres() {
        return server.startsWith(POSTGRES);
    }

    Database sibling(String otherName) {
        return new Database(server, otherName);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Database && server.equals(((Database) other).server)
                && name.equals(((Database) other).name);
    }

    @Override
    public int hashCode() {
        return 31 * server.hashCode() + name.hashCode();
    }

    @Override
    public String toString() {
        return server + name;
    }
}

package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Members;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.matcher.ElementMatcher;

/** A family of JDBC drivers, and access to the state that JDBC does not expose. */
public enum Driver {

    POSTGRESQL, MYSQL, MARIADB;

    public static ElementMatcher<TypeDescription> connections() {
        return namedOneOf("org.postgresql.jdbc.PgConnection", "com.mysql.jdbc.ConnectionImpl",
                "com.mysql.cj.jdbc.ConnectionImpl", "org.mariadb.jdbc.MariaDbConnection",
                "org.mariadb.jdbc.Connection");
    }

    /** Updatable result sets write through these classes too. */
    static ElementMatcher<TypeDescription> statements() {
        Pattern names = Pattern
                .compile("(org\\.(postgresql|mariadb)|com\\.mysql(\\.cj)?)\\.jdbc\\.\\w*Statement(Impl)?");
        return type -> names.matcher(type.getName()).matches();
    }

    static Driver of(Class<?> type) {
        if (type.getName().startsWith("org.postgresql.")) {
            return POSTGRESQL;
        }
        return type.getName().startsWith("com.mysql.") ? MYSQL : MARIADB;
    }

    /** The connection as its statements return it, which is a proxy if a MySQL URL has several hosts. */
    Connection identity(Connection connection) {
        return this == MYSQL && Members.has(connection, "getMultiHostSafeProxy")
                ? (Connection) Members.get(connection, "getMultiHostSafeProxy")
                : connection;
    }

    /** For MariaDB and MySQL. It needs no query. */
    Object sessionId(Connection connection) {
        if (this == MYSQL) {
            return Members.get(connection, "getId");
        }
        return Members.get(connection, Members.has(connection, "getThreadId") ? "getThreadId" : "getServerThreadId");
    }

    boolean isAborted(Connection connection) {
        return this == POSTGRESQL && Members.get(connection, "getTransactionState").toString().equals("FAILED");
    }

    /** The SQL that a statement runs when it is executed without an argument. */
    String storedSql(Statement statement) {
        if (statement instanceof PreparedStatement) {
            return preparedSql(statement);
        }
        List<?> batch = (List<?>) (this == MYSQL
                ? Members.call(statement, "getBatchedArgs")
                : Members.field(statement, this == POSTGRESQL ? "batchStatements" : "batchQueries"));
        return batch == null ? "" : batch.stream().map(Object::toString).collect(Collectors.joining("\n;"));
    }

    private String preparedSql(Statement statement) {
        switch (this) {
            case POSTGRESQL :
                return String.valueOf(
                        Members.field(Objects.requireNonNull(Members.field(statement, "preparedQuery")), "query"));
            case MYSQL :
                return (String) Members.get(statement, "getPreparedSql");
            default :
                return String
                        .valueOf(Members.field(statement, Members.has(statement, "sqlQuery") ? "sqlQuery" : "sql"));
        }
    }
}

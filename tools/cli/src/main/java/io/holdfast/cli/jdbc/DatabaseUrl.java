package io.holdfast.cli.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A JDBC URL that may contain credentials, which must not reach a report. */
public final class DatabaseUrl {

    private static final Pattern URL = Pattern
            .compile("jdbc:(postgresql|mariadb|mysql)://([\\w.,:\\[\\]-]+/[^?;@=&\\s]+)(?:\\?(.*))?");
    private static final Pattern SECRET = Pattern.compile("(?i)[^=]*(password|pwd|secret|token)[^=]*=(.*)");
    /** After a mistyped separator, a password would be part of another value, which drivers and commands repeat. */
    private static final Pattern PARAMETER = Pattern
            .compile("(?i)[\\w.]*(password|pwd)\\w*=.*|[\\w.]+=(?!.*(password|pwd)(=|%3d))[^;?]*");
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    /** Longer than the timeout of a query. */
    private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(90);

    private final boolean isPostgres;
    private final String name;
    private final List<String> parameters;
    private final String passwordVariable;

    /**
     * @param option           named in errors
     * @param passwordVariable the environment variable with the password
     * @throws IllegalArgumentException if the URL is not supported
     */
    public DatabaseUrl(String option, String passwordVariable, String text) {
        this.passwordVariable = passwordVariable;
        Matcher url = URL.matcher(text);
        if (!url.matches()) {
            throw new IllegalArgumentException(
                    option + " is not a supported URL; allowed: jdbc:postgresql://HOST:PORT/DATABASE?user=NAME,"
                            + " or the same with jdbc:mariadb or jdbc:mysql");
        }
        isPostgres = url.group(1).equals("postgresql");
        name = url.group(2);
        parameters = url.group(3) == null ? List.of() : List.of(url.group(3).split("&", -1));
        if (!parameters.stream().allMatch(PARAMETER.asMatchPredicate())) {
            throw new IllegalArgumentException(
                    option + " has a malformed parameter; allowed: NAME=VALUE, separated by &."
                            + " Put the password in " + passwordVariable);
        }
    }

    public boolean isPostgres() {
        return isPostgres;
    }

    public Connection connect() throws SQLException {
        Properties properties = new Properties();
        long unitMillis = isPostgres ? 1_000 : 1;
        properties.setProperty("connectTimeout", Long.toString(CONNECT_TIMEOUT.toMillis() / unitMillis));
        properties.setProperty("socketTimeout", Long.toString(NETWORK_TIMEOUT.toMillis() / unitMillis));
        String password = System.getenv(passwordVariable);
        if (password != null) {
            properties.setProperty("password", password);
        }
        return DriverManager.getConnection(with(parameters), properties);
    }

    /** Whether this URL names the given database on the server of another URL. */
    public boolean names(String database, DatabaseUrl server) {
        return name.equals(server.name.substring(0, server.name.indexOf('/') + 1) + database);
    }

    public String withoutSecrets() {
        return with(parameters.stream().filter(SECRET.asMatchPredicate().negate()).toList());
    }

    /** The MariaDB driver also serves MySQL. */
    private String with(List<String> query) {
        return (isPostgres ? "jdbc:postgresql://" : "jdbc:mariadb://") + name
                + (query.isEmpty() ? "" : "?" + String.join("&", query));
    }

    /** Drivers repeat a URL that they cannot parse. */
    public String describe(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        for (String parameter : parameters) {
            Matcher secret = SECRET.matcher(parameter);
            if (secret.matches() && !secret.group(2).isEmpty()) {
                message = message.replace(secret.group(2), "***");
            }
        }
        return name + ": " + message;
    }

    @Override
    public String toString() {
        return name;
    }
}

package io.holdfast.examples.tenant;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A brand that shares the services of the shop. Its name is the prefix of its request ids and gids.
 *
 * @param number from 1, or 0 in a run without tenants
 */
public record Tenant(int number) {

    public static final Tenant NONE = new Tenant(0);

    private static final String NAME = "brand-";
    private static final Pattern PREFIX = Pattern.compile(NAME + "([1-9][0-9]{0,3}):");

    /** Returns the first {@code count} tenants. */
    public static List<Tenant> first(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(Tenant::new).toList();
    }

    /** Returns the owner of a request id or gid. */
    public static Tenant of(String id) {
        Matcher prefix = PREFIX.matcher(id);
        return prefix.lookingAt() ? new Tenant(Integer.parseInt(prefix.group(1))) : NONE;
    }

    public boolean isNone() {
        return number == 0;
    }

    public String name() {
        return NAME + number;
    }

    public String prefix() {
        return isNone() ? "" : name() + ":";
    }

    /** The name of both its SQL user and its schema, so that PostgreSQL's default search path finds its tables. */
    public String sqlName() {
        return name().replace('-', '_');
    }

    /** @param shared the schema in a run without tenants */
    public String schemaOr(String shared) {
        return isNone() ? shared : sqlName();
    }

    /** Returns the JDBC URL with which this tenant logs in to a database. */
    public String login(String jdbcUrl) {
        return isNone() ? jdbcUrl : SqlUsers.login(jdbcUrl, sqlName());
    }
}

package io.holdfast.examples.tenant;

import io.holdfast.components.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/** The PostgreSQL users of a run with tenants. */
public final class SqlUsers {

    /** The login of the connection pools. It can access no table until it switches to the user of a tenant. */
    public static final String POOL = "mall_pool";

    private SqlUsers() {
    }

    public static void createForPools(Connection administrator) throws SQLException {
        Sql.update(administrator, "CREATE ROLE " + POOL + " LOGIN NOINHERIT");
    }

    public static void create(Connection administrator, Tenant tenant) throws SQLException {
        Sql.update(administrator, "CREATE ROLE " + tenant.sqlName() + " LOGIN ROLE " + POOL);
    }

    /** Creates the tenant's schema in one database, and switches to its user. */
    public static void createSchema(Connection administrator, Tenant tenant) throws SQLException {
        Sql.update(administrator, "RESET ROLE; CREATE SCHEMA AUTHORIZATION " + tenant.sqlName());
        switchTo(administrator, tenant);
    }

    /** Limits a connection to the privileges and the schema of a tenant. */
    public static void switchTo(Connection connection, Tenant tenant) throws SQLException {
        Sql.update(connection, "SET ROLE " + tenant.sqlName());
    }

    /** Replaces the user in a JDBC URL. */
    public static String login(String jdbcUrl, String user) {
        return jdbcUrl.replaceFirst("(?<=[?&]user=)[^&]*", user);
    }
}

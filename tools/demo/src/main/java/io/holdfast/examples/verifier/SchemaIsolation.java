package io.holdfast.examples.verifier;

import io.holdfast.components.Sql;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.tenant.Tenant;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * How well the databases separate the tenants, according to their catalogs and contents.
 *
 * @param schemas       tenants that have a schema in every database, owned by an SQL user of the same name
 * @param rows          rows with a gid in the tenants' schemas, including fence records
 * @param foreignRows   those of the rows whose gid does not belong to the schema's tenant
 * @param foreignGrants pairs of a schema and another user, except superusers, that can access it
 */
public record SchemaIsolation(int schemas, long rows, long foreignRows, long foreignGrants) {

    private static final String SCHEMA = """
            SELECT pg_get_userbyid(nspowner) = nspname,
              (SELECT count(*) FROM pg_roles r WHERE rolcanlogin AND NOT rolsuper AND rolname <> nspname
                AND has_schema_privilege(r.oid, n.oid, 'USAGE, CREATE')),
              ARRAY(SELECT c.oid::regclass::text FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
                WHERE relnamespace = n.oid AND relkind = 'r' AND attname = 'gid')
            FROM pg_namespace n WHERE nspname = ?""";
    private static final SchemaIsolation EMPTY = new SchemaIsolation(0, 0, 0, 0);

    public static SchemaIsolation measure(Evidence evidence, List<Tenant> tenants) throws SQLException {
        SchemaIsolation total = EMPTY;
        Set<Tenant> complete = new HashSet<>(tenants);
        for (MallService service : MallService.values()) {
            try (Connection database = DriverManager.getConnection(evidence.url(service))) {
                for (Tenant tenant : tenants) {
                    SchemaIsolation schema = ofSchema(database, tenant);
                    if (schema.schemas == 0) {
                        complete.remove(tenant);
                    }
                    total = total.plus(schema);
                }
            }
        }
        return new SchemaIsolation(complete.size(), total.rows, total.foreignRows, total.foreignGrants);
    }

    private static SchemaIsolation ofSchema(Connection database, Tenant tenant) throws SQLException {
        List<SchemaIsolation> found = Sql.query(database, SCHEMA, schema -> {
            SchemaIsolation total = new SchemaIsolation(schema.getBoolean(1) ? 1 : 0, 0, 0, schema.getLong(2));
            for (String table : (String[]) schema.getArray(3).getArray()) {
                total = total.plus(ofTable(database, table, tenant));
            }
            return total;
        }, tenant.sqlName());
        return found.isEmpty() ? EMPTY : found.getFirst();
    }

    private static SchemaIsolation ofTable(Connection database, String table, Tenant tenant) throws SQLException {
        return Sql.query(database, "SELECT count(gid), count(*) FILTER (WHERE gid NOT LIKE ?) FROM " + table,
                row -> new SchemaIsolation(0, row.getLong(1), row.getLong(2), 0), tenant.prefix() + "%").getFirst();
    }

    private SchemaIsolation plus(SchemaIsolation other) {
        return new SchemaIsolation(schemas + other.schemas, rows + other.rows, foreignRows + other.foreignRows,
                foreignGrants + other.foreignGrants);
    }

    /** Describes each violation; empty if there is none. */
    public List<String> failures(int tenants) {
        List<String> failures = new ArrayList<>();
        if (schemas != tenants) {
            failures.add("schemas=" + schemas + ", expected: " + tenants);
        }
        if (foreignRows != 0) {
            failures.add("foreignRows=" + foreignRows + ", allowed: 0");
        }
        if (foreignGrants != 0) {
            failures.add("foreignGrants=" + foreignGrants + ", allowed: 0");
        }
        return failures;
    }
}

package io.holdfast.agent.table;

import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The table to which a name in a statement refers. Immutable. */
final class Table {

    private static final Pattern MYSQL_NAME = Pattern.compile(
            "(?:[`\"]?(?<schema>[^`\".]+)[`\"]?\\.)?[`\"]?(?<name>[^`\".]+)[`\"]?");

    final String schema;
    final String name;
    /** Qualified and quoted. */
    final String sql;

    private Table(Catalog catalog, String schema, String name) {
        this.schema = schema;
        this.name = name;
        sql = catalog.quote(schema) + "." + catalog.quote(name);
    }

    static Table resolve(Catalog catalog, String nameInSql) throws SQLException {
        if (catalog.isPostgres()) {
            List<String> parts = catalog.column("select unnest(array[nspname, relname]) from pg_class c"
                    + " join pg_namespace n on n.oid = relnamespace where c.oid = ?::regclass", nameInSql);
            return new Table(catalog, parts.get(0), parts.get(1));
        }
        Matcher parts = MYSQL_NAME.matcher(nameInSql);
        if (parts.matches()) {
            String schema = parts.group("schema") == null ? catalog.currentSchema() : parts.group("schema");
            List<String> names = catalog.column(
                    "select table_name from information_schema.tables where table_schema = ? and table_name = ?",
                    schema, parts.group("name"));
            if (names.size() == 1) {
                return new Table(catalog, schema, names.get(0));
            }
        }
        throw new SQLException("cannot find the table " + nameInSql + " in information_schema");
    }

    @Override
    public String toString() {
        return schema + "." + name;
    }
}

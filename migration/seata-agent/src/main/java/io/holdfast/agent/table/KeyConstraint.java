package io.holdfast.agent.table;

import io.holdfast.agent.setting.Waiver;

import io.holdfast.agent.sql.Queries;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A secondary unique key, a primary key whose values have several spellings, or one side of a foreign key: values by which the database accepts or rejects the writes of other rows. Immutable. */
final class KeyConstraint {
    /** Each row has the constraint, the table and column of its key, the normalized and exact value of that column in the written table, and whether it is a unique key of all rows. */
    private static final String POSTGRES = "with t(id) as (select ?::regclass) select k.id, relname, part, 'lower(rtrim((' || value || ')::text))',"
            + " '(' || value || ')::text', whole::int from ("
            + "select indexrelid::text, indrelid, pg_get_indexdef(indexrelid, n, true), 'case when '"
            + " || coalesce(pg_get_expr(indpred, indrelid), 'true') || ' then ' || pg_get_indexdef(indexrelid, n, true) || ' end', indpred is null"
            + " from t join pg_index on indrelid = id, generate_series(1, indnkeyatts) n where indisunique and (not indisprimary"
            + " or exists (select from pg_attribute a join pg_type y on y.oid = atttypid left join pg_collation l on l.oid = attcollation"
            + " where attrelid = indrelid and attnum = any (indkey) and (typname = 'citext' or not collisdeterministic)))"
            + " union select f.oid || side, confrelid, quote_ident(p.attname), quote_ident(w.attname), false from t, pg_constraint f,"
            + " lateral (values ('c', conrelid, conkey), ('p', confrelid, confkey)) s(side, rel, cols), generate_subscripts(cols, 1) n,"
            + " pg_attribute p, pg_attribute w where contype = 'f' and rel = id"
            + " and (p.attrelid, p.attnum, w.attrelid, w.attnum) = (confrelid, confkey[n], rel, cols[n])"
            + ") k(id, rel, part, value, whole) join pg_class c on c.oid = coalesce(pg_partition_root(rel), rel)";
    /** Texts that are equal under their collation have equal weights. */
    private static final String MYSQL = "select id, rel, part, concat(if(collation_name is null, 'concat(', 'hex(weight_string(rtrim('),"
            + " 'left(`', replace(name, '`', '``'), '`, ', coalesce(prefix, 65535), if(collation_name is null, '))', '))))')),"
            + " concat('hex(left(`', replace(name, '`', '``'), '`, ', coalesce(prefix, 65535), '))'), id like 'u%' from ("
            + "select concat('u', index_name) id, table_name rel, column_name part, column_name name, sub_part prefix"
            + " from information_schema.statistics where table_schema = ? and table_name = ? and non_unique = 0"
            + " and (index_name <> 'PRIMARY' or exists (select 1 from information_schema.columns where table_schema = ? and table_name = ?"
            + " and column_key = 'PRI' and collation_name is not null))"
            + " union select concat('c', constraint_name), referenced_table_name, referenced_column_name, column_name, null"
            + " from information_schema.key_column_usage where table_schema = ? and table_name = ? and referenced_table_name is not null"
            + " union select concat('p', table_schema, table_name, constraint_name), referenced_table_name, referenced_column_name,"
            + " referenced_column_name, null from information_schema.key_column_usage where referenced_table_schema = ? and referenced_table_name = ?"
            + ") k join information_schema.columns on column_name = name where table_schema = ? and table_name = ?";

    /** The table that has the key, in lower case. */
    final String keyTable;
    /** By the column of the key, so that both sides of a foreign key agree on the order. */
    private final Map<String, String> expressions = new TreeMap<>();
    /** Different values can share a lock key, so only these show whether a write has changed one. */
    private final List<String> exactExpressions;
    private final boolean isUniqueKey;

    private KeyConstraint(List<List<String>> rows) {
        keyTable = rows.get(0).get(1).toLowerCase(Locale.ROOT);
        rows.forEach(row -> expressions.put(row.get(2).toLowerCase(Locale.ROOT), row.get(3)));
        exactExpressions = rows.stream().map(row -> row.get(4)).collect(Collectors.toList());
        isUniqueKey = rows.get(0).get(5).equals("1");
    }

    static List<KeyConstraint> allOf(Session session, Table table) throws SQLException {
        requireLockable(session.catalog, table);
        List<List<String>> rows = session.catalog.isPostgres()
                ? Queries.rows(session.connection, POSTGRES, Collections.singletonList(table.sql))
                : Queries.rows(session.connection, MYSQL, Arrays.asList(table.schema, table.name, table.schema,
                        table.name, table.schema, table.name, table.schema, table.name, table.schema, table.name));
        return rows.stream().collect(Collectors.groupingBy(row -> row.get(0))).values().stream().map(KeyConstraint::new)
                .collect(Collectors.toList());
    }

    /** The conflicts of these constraints have no single value to lock. */
    private static void requireLockable(Catalog catalog, Table table) throws SQLException {
        if (Waiver.UNLOCKED_TABLES.lists(table.name) || Waiver.ownerOf(table.name).isPresent()) {
            return;
        }
        List<String> names = catalog.isPostgres()
                ? catalog.column("select indexrelid::regclass from pg_index where indrelid = ?::regclass"
                        + " and (indisexclusion or pg_get_indexdef(indexrelid) like '% NULLS NOT DISTINCT%')",
                        table.sql)
                : catalog.column(
                        "select index_name from information_schema.statistics where table_schema = ? and table_name = ?"
                                + " and non_unique = 0 and column_name is null",
                        table.schema, table.name);
        if (!names.isEmpty()) {
            throw new Refusal("the constraint " + names.get(0)
                    + " could accept a write because of an undecided one. List " + table.name + " in "
                    + Waiver.OWNED_TABLES.property() + " or " + Waiver.UNLOCKED_TABLES.property());
        }
    }

    Stream<String> expressions() {
        return Stream.concat(exactExpressions.stream(), expressions.values().stream());
    }

    boolean isUniqueKeyOf(Set<String> columns) {
        return isUniqueKey && expressions.size() == columns.size() && columns.stream()
                .map(column -> column.toLowerCase(Locale.ROOT))
                .allMatch(column -> expressions.containsKey(column) || expressions.containsKey('"' + column + '"'));
    }

    boolean mayUse(String column) {
        return expressions().anyMatch(sql -> sql.toLowerCase(Locale.ROOT).contains(column.toLowerCase(Locale.ROOT)));
    }

    /** Consumes the first results of its expressions. */
    String exactValues(Iterator<Optional<String>> results) {
        return exactExpressions.stream().map(sql -> results.next().orElse("")).collect(Collectors.joining("\0"));
    }

    /** Consumes their remaining results. A key with a null conflicts with nothing. */
    Optional<String> lockKey(Iterator<Optional<String>> results) {
        Map<String, Optional<String>> values = new TreeMap<>();
        expressions.keySet().forEach(column -> values.put(column,
                results.next().map(text -> text.replaceFirst("\\.0*$|(\\.\\d*?)0+$", "$1"))));
        if (values.containsValue(Optional.empty())) {
            return Optional.empty();
        }
        StringBuilder text = new StringBuilder(keyTable);
        values.forEach((column, value) -> text.append('\0').append(column).append('\0').append(value.get()));
        // Lock keys do not escape their separators.
        return Optional.of(keyTable.replaceAll("[:;,]", "") + "$key:k"
                + UUID.nameUUIDFromBytes(text.toString().getBytes(StandardCharsets.UTF_8)).toString().replace("-", ""));
    }
}

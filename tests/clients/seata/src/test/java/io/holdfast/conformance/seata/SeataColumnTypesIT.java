package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An AT rollback restores the column types that {@code holdfast seata schema} accepts. */
@Tag("nightly")
class SeataColumnTypesIT {

    private record Column(String type, List<String> values) {
        Column(String type, String... values) {
            this(type, List.of(values));
        }
    }

    private static final String[] TEXTS = {"''", "' a''\"{é中😀 '", "'null'", "'2027-01-02 03:04:05'"};
    private static final List<Column> COMMON = List.of(
            new Column("smallint", "-32768", "32767"),
            new Column("int", "-2147483648", "2147483647"),
            new Column("bigint", "-9223372036854775807", "9223372036854775807", "1"),
            new Column("decimal(38,10)", "1234567890123456789012345678.0123456789", "-0.0000000001", "100"),
            new Column("double precision", "0.1", "1.2345678901234567e300"),
            new Column("boolean", "true", "false"),
            new Column("char(30)", TEXTS), new Column("varchar(30)", TEXTS), new Column("text", TEXTS),
            new Column("date", "'1900-01-01'", "'9999-12-31'"));
    private static final Map<Dialect, List<Column>> SPECIFIC = Map.of(
            Dialect.MARIADB, List.of(
                    new Column("tinyint", "-128", "127"),
                    new Column("mediumint", "-8388608", "8388607"),
                    new Column("tinyint unsigned", "255"),
                    new Column("smallint unsigned", "65535"),
                    new Column("int unsigned", "2147483647"),
                    new Column("bigint unsigned", "9223372036854775807"),
                    new Column("bit(1)", "0", "1"),
                    new Column("enum('2','1')", "'1'", "'2'"),
                    new Column("longtext", TEXTS),
                    new Column("varbinary(9)", "x'00ff27'", "''"),
                    new Column("datetime", "'1969-01-02 03:04:05'", "'9999-12-31 23:59:59'"),
                    new Column("timestamp null", "'2027-01-02 03:04:05'")),
            Dialect.POSTGRESQL, List.of(
                    new Column("uuid", "'123e4567-e89b-12d3-a456-426614174000'"),
                    new Column("bytea", "'\\x00ff27'", "''"),
                    new Column("jsonb", "'{\"a\": [1.10, null]}'"),
                    new Column("timestamp", "'1969-01-02 03:04:05.123456'", "'9999-12-31 23:59:59'"),
                    new Column("timestamptz", "'2027-01-02 03:04:05.123456+08'")));

    @ParameterizedTest
    @MethodSource(Dialect.SELECTED)
    void rollbackRestoresEveryValue(Dialect dialect) throws Exception {
        Deployment deployment = Deployment.on(dialect);
        SoftAssertions softly = new SoftAssertions();
        for (List<Column> columns : List.of(COMMON, SPECIFIC.getOrDefault(dialect, List.of()))) {
            for (Column column : columns) {
                softly.assertThatCode(() -> rollBack(deployment, dialect, column)).as(column.type())
                        .doesNotThrowAnyException();
            }
        }
        softly.assertAll();
    }

    private static void rollBack(Deployment deployment, Dialect dialect, Column column) throws Exception {
        boolean isMariaDb = dialect.hasInnoDb();
        Database database = deployment.orders;
        String table = "of" + column.type().replaceAll("\\W", "");
        database.execute("create table " + table + " (id int primary key, v " + column.type() + ")"
                + (isMariaDb ? " charset utf8mb4" : ""));
        List<String> writes = new ArrayList<>();
        for (String value : column.values()) {
            int id = writes.size();
            database.execute("insert into %s values (%s, %s), (%s, %s), (%s, null)".formatted(table, id, value, id + 1,
                    value, id + 2));
            writes.add("delete from %s where id = %s".formatted(table, id));
            writes.add("update %s set v = null where id = %s".formatted(table, id + 1));
            writes.add("update %s set v = %s where id = %s".formatted(table, value, id + 2));
            writes.add("insert into %s (id, v) values (%s, %s)".formatted(table, id + 3, value));
        }
        String rows = "select concat_ws(' ', id, " + (isMariaDb ? "hex(concat(v))" : "v") + ") from " + table
                + " order by id";
        List<String> before = database.column(rows);
        Step step = Step.of("atTransaction", database, writes.toArray(String[]::new));
        if (column.type().equals("datetime") && !ClientVersion.SELECTED.isAtLeast("1.5")) {
            assertThatThrownBy(() -> deployment.shop().transactional(step)).hasMessageContaining("jackson");
            assertThat(database.column(rows)).isEqualTo(before);
            return;
        }
        String xid = deployment.shop().begin(step);
        assertThat(database.column(rows)).isNotEqualTo(before);

        assertThat(deployment.shop().rollback(xid)).isEqualTo("Rollbacked");

        assertThat(database.column(rows)).isEqualTo(before);
    }
}

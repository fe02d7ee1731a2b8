package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A new table with the rows {@code 1 a 10} and {@code 2 b 20}, for scripts of the driver's class {@code Jdbc}. They call it {@code $t}. */
final class ScriptedTable {

    static final List<String> INITIAL_ROWS = List.of("1 a 10", "2 b 20");

    private static final Map<List<?>, Application> APPLICATIONS = new HashMap<>();

    final Application application;

    private final Database database;
    private final String name = "t" + Database.newId().replace("-", "");

    ScriptedTable(Dialect dialect, String... options) throws Exception {
        Deployment deployment = Deployment.on(dialect);
        database = deployment.orders;
        application = applicationOf(deployment, options);
        execute("create table $t (id " + (dialect.hasInnoDb() ? "int auto_increment" : "serial")
                + " primary key, code varchar(20) unique, amount int not null default 0)",
                "insert into $t (code, amount) values ('a', 10), ('b', 20)");
    }

    private static Application applicationOf(Deployment deployment, String... options) throws Exception {
        List<?> key = List.of(deployment.dialect, List.of(options));
        Application application = APPLICATIONS.get(key);
        if (application == null) {
            List<String> properties = new ArrayList<>(List.of(options));
            properties.add("client.rm.lock.retryTimes=1000");
            application = deployment.start("scripts", properties.toArray(String[]::new));
            APPLICATIONS.put(key, application);
        }
        return application;
    }

    /** Bypasses Seata's client. */
    void execute(String... statements) throws SQLException {
        database.execute(resolve(statements));
    }

    String run(String xid, String... script) {
        return application.scenario(xid, "Jdbc.run", resolve(script));
    }

    int executions() {
        return Integer.parseInt(application.scenario("", "Jdbc.executions"));
    }

    List<String> rows() throws SQLException {
        return column("select concat(id, ' ', coalesce(code, '-'), ' ', amount) from $t order by id");
    }

    List<String> column(String query) throws SQLException {
        return database.column(query.replace("$t", name));
    }

    void rollBack(String xid) {
        application.rollback(xid);
        eventually(() -> assertThat(database.undoLogs(xid)).isEmpty());
    }

    private String[] resolve(String... lines) {
        return Stream.of(lines).map(line -> line.replace("$t", name)).toArray(String[]::new);
    }
}

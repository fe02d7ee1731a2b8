package io.holdfast.agent.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Reads the definitions of the procedures of MariaDB and MySQL. A hidden definition and dynamic SQL show nothing. Thread-safe. */
public final class ProcedureBodies {

    private static final String DEFINITION = "select coalesce(routine_definition, '') from information_schema.routines"
            + " where routine_type = 'PROCEDURE' and routine_schema = ? and routine_name = ?";
    private static final RecentVerdicts<Boolean> VERDICTS = new RecentVerdicts<>();

    private final Connection connection;
    private final Set<List<String>> visited = new HashSet<>();

    private ProcedureBodies(Connection connection) {
        this.connection = connection;
    }

    /** Whether the called procedure, or one that it calls, has a statement that ends the transaction. */
    public static boolean endTransaction(Tokens call, Connection connection) throws SQLException {
        String database = String.valueOf(connection.getCatalog());
        List<String> procedure = calledAt(call, call.is(0, "{") ? 1 : 0, database);
        return VERDICTS.get(Arrays.asList(connection.getMetaData().getURL(), procedure.toString()),
                () -> new ProcedureBodies(connection).visit(procedure));
    }

    /** Its database and name. */
    private static List<String> calledAt(Tokens sql, int keyword, String database) {
        return sql.is(keyword + 2, ".")
                ? Arrays.asList(sql.name(keyword + 1), sql.name(keyword + 3))
                : Arrays.asList(database, sql.name(keyword + 1));
    }

    private boolean visit(List<String> procedure) throws SQLException {
        if (!visited.add(procedure)) {
            return false;
        }
        String body = String.join(";", Queries.column(connection, DEFINITION, procedure.get(0), procedure.get(1)));
        for (Tokens sql : Tokens.split(body, false)) {
            if (endsTransaction(sql)) {
                return true;
            }
            for (int i = 0; i < sql.size(); i++) {
                if (sql.is(i, "call") && sql.isName(i + 1) && visit(calledAt(sql, i, procedure.get(0)))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A statement can follow a label, a block, a condition or the declaration of a handler. */
    static boolean endsTransaction(Tokens sql) {
        return IntStream.range(0, sql.size()).anyMatch(i -> !sql.is(i - 1, ".", "@") && endsTransactionAt(sql, i));
    }

    private static boolean endsTransactionAt(Tokens sql, int i) {
        if (sql.is(i, "commit", "rollback")) {
            int next = sql.is(i + 1, "work") ? i + 2 : i + 1;
            return next == sql.size() || sql.is(next, "and", "no", "release");
        }
        if (sql.is(i, "create", "drop")) {
            return !sql.is(i + 1, "temporary", "prepare") && !sql.is(i + 3, "temporary");
        }
        return sql.is(i, "start") && sql.is(i + 1, "transaction") || sql.is(i, "alter", "rename", "grant", "revoke")
                || sql.is(i, "truncate") && sql.isName(i + 1);
    }
}

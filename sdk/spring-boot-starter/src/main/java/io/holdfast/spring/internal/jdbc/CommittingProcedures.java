package io.holdfast.spring.internal.jdbc;

import io.holdfast.fence.Dialect;
import io.holdfast.fence.internal.DialectDetection;
import io.holdfast.fence.internal.GuardedConnection;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
/** Refuses the call of a procedure that can commit its caller's transaction. Only MariaDB and MySQL allow that. */
public final class CommittingProcedures {

    private static final String NAME = "(`[^`]++`|[\\p{L}\\w$]++)";
    private static final Pattern CALL = Pattern.compile("(?i)\\bcall\\s++(?:" + NAME + "\\s*+\\.\\s*+)?" + NAME);
    private static final Pattern BEFORE_STATEMENT = Pattern.compile(
            "(?i)[;'\"]|\\b(?:begin(?:\\s++not\\s++atomic)?|end|then|else|do|loop|repeat|sqlexception|sqlwarning|found|truncate(?=\\s*+\\())\\b");
    private static final Pattern DYNAMIC = Pattern.compile("(?i)\\bexecute\\b");
    private static final Pattern IMMEDIATE = Pattern.compile("(?i)\\s*+execute\\s++immediate\\s*+['\"]");
    private static final String DEFINITION = "select routine_schema, routine_definition from information_schema.routines"
            + " where routine_type = 'PROCEDURE' and routine_schema = coalesce(?, database()) and routine_name = ?";

    private final Connection connection;
    private final Set<Procedure> accepted = new HashSet<>();

    private record Procedure(@Nullable String schema, String name) {}

    /** For one transaction. */
    public CommittingProcedures(Connection connection) {
        this.connection = connection;
    }

    /** @throws IllegalStateException before a statement that is refused */
    public void check(String sql) throws SQLException {
        Matcher immediate = IMMEDIATE.matcher(sql);
        if (immediate.lookingAt()) {
            GuardedConnection.requireNoCommit(connection, sql.substring(immediate.end()));
        }
        if (CALL.matcher(sql).find() && DialectDetection.of(connection) == Dialect.MARIADB) {
            Set<Procedure> visited = new HashSet<>(accepted);
            checkCalls(SqlText.withoutLiterals(sql), null, visited);
            accepted.addAll(visited);
        }
    }

    private void checkCalls(String code, @Nullable String schema, Set<Procedure> visited) throws SQLException {
        Matcher call = CALL.matcher(code);
        while (call.find()) {
            Procedure called = new Procedure(call.group(1) == null ? schema : call.group(1).replace("`", ""),
                    call.group(2).replace("`", ""));
            if (visited.add(called)) {
                checkDefinition(called, visited);
            }
        }
    }

    private void checkDefinition(Procedure procedure, Set<Procedure> visited) throws SQLException {
        String schema;
        String definition;
        try (PreparedStatement query = connection.prepareStatement(DEFINITION)) {
            query.setString(1, procedure.schema());
            query.setString(2, procedure.name());
            try (ResultSet found = query.executeQuery()) {
                if (!found.next()) {
                    return;
                }
                schema = found.getString(1);
                definition = found.getString(2);
            }
        }
        if (definition == null) {
            throw new IllegalStateException("procedure " + procedure.name()
                    + " may commit the transaction of the caller, and this database"
                    + " user cannot read its definition. Grant SELECT on mysql.proc (MariaDB) or SHOW_ROUTINE (MySQL), or call it outside the global transaction");
        }
        String plain = SqlText.withoutLiterals(definition);
        String code = DYNAMIC.matcher(plain).find() ? SqlText.withoutComments(definition) : plain;
        for (String statement : BEFORE_STATEMENT.split(code, -1)) {
            try {
                GuardedConnection.requireNoCommit(connection, statement);
            } catch (IllegalStateException e) {
                throw new IllegalStateException("in procedure " + procedure.name() + ", " + e.getMessage(), e);
            }
        }
        checkCalls(code, schema, visited);
    }
}

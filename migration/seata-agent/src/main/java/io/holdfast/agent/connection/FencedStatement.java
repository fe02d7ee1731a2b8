package io.holdfast.agent.connection;

import io.holdfast.agent.sql.Tokens;
import io.holdfast.agent.sql.Upsert;
import io.holdfast.agent.statement.RowSelection;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** The text that a fenced method sends in one call, and the rows that it addresses. Confined to the thread of its connection. */
final class FencedStatement {

    /** The driver reports the count of only the first. */
    final List<Tokens> parts;

    private final Connection connection;
    private final String text;
    private final boolean isPostgres;

    FencedStatement(Connection connection, String text, boolean isPostgres) {
        parts = Tokens.split(text, isPostgres);
        this.connection = connection;
        this.text = text;
        this.isPostgres = isPostgres;
    }

    /** Whether its condition has more than a unique key. */
    boolean guardsItsKey() throws SQLException {
        return parts.get(0).contains("and")
                && Scope.INTERNAL.inspect(() -> RowSelection.isGuarded(text, connection, isPostgres));
    }

    /** The count that shows that it has written each row that it names. If none does, a count that no write reaches. */
    int expectedCount() throws SQLException {
        Tokens sql = parts.get(0);
        if (sql.is(0, "insert")) {
            return sql.skipsDuplicates() || Upsert.of(sql).isConditional() ? sql.countValueRows() : 1;
        }
        return sql.is(0, "update", "delete")
                && (sql.contains("in", "(") || sql.contains("or") || sql.contains("any", "("))
                        ? Scope.INTERNAL.inspect(() -> RowSelection.countNamedRows(text, connection, isPostgres))
                                .orElse(Integer.MAX_VALUE)
                        : 1;
    }
}

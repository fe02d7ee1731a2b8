package io.holdfast.agent.xa;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** PostgreSQL treats a branch as an ordinary transaction until its prepare. */
final class PostgresRules implements DatabaseRules {

    private static final Pattern QUOTED = Pattern.compile("--[^\\r\\n]*+|/\\*.*?\\*/|\\b[eE]'(?:[^'\\\\]++|\\\\.|'')*+'"
            + "|'[^']*+'|\"[^\"]*+\"|(?<![\\w$])(\\$\\w*+\\$).*?\\1", Pattern.DOTALL);
    /** The end of a nested comment remains in the text, and can also precede a statement. */
    private static final Pattern END = Pattern.compile("(?:^|;|\\*/)\\s*+(?:commit|end|abort|prepare\\s+transaction"
            + "|rollback(?!\\s+(?:(?:work|transaction)\\s+)?to\\b))\\b", Pattern.CASE_INSENSITIVE);

    private final Connection connection;

    PostgresRules(Connection connection) {
        this.connection = connection;
    }

    @Override
    public @Nullable String objectionTo(String sql) {
        return END.matcher(QUOTED.matcher(sql).replaceAll(" ")).find()
                ? "an SQL statement would end the transaction of an XA branch. Use the methods of the connection"
                : null;
    }

    /** After an error, a query fails, whereas a prepare rolls back and succeeds. */
    @Override
    public void requireIntact() throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("select 1");
        }
    }
}

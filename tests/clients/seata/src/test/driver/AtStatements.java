package driver;

import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Calendar;
import org.springframework.context.ApplicationContext;

/** Runs a statement in a local transaction, and commits even after its failure. */
final class AtStatements {

    private AtStatements() {
    }

    /**
     * The arguments are the SQL and a script of words: {@code INDEX=VALUE}, {@code INDEX<STREAM}, {@code INDEX~ROUNDED}, {@code add}, {@code clear}, {@code batch}, {@code query} or {@code run}. A third
     * selects auto-commit. Returns the messages of the failures.
     */
    static String run(ApplicationContext beans, String... arguments) {
        StringBuilder failures = new StringBuilder();
        try (Connection connection = beans.getBean(Databases.class).source("orders").getConnection()) {
            boolean isAutoCommit = arguments.length > 2;
            connection.setAutoCommit(isAutoCommit);
            try (PreparedStatement statement = connection.prepareStatement(arguments[0])) {
                for (String word : arguments[1].split(" ")) {
                    apply(statement, word);
                }
            } catch (SQLException | RuntimeException e) {
                failures.append(e);
            }
            if (!isAutoCommit) {
                connection.commit();
            }
        } catch (SQLException e) {
            failures.append(e);
        }
        return failures.toString();
    }

    /** Runs an insert, and returns its generated column {@code id} or {@code due}. */
    static Object generated(ApplicationContext beans, String... arguments) throws SQLException {
        try (Connection connection = beans.getBean(Databases.class).source("orders").getConnection();
                PreparedStatement insert = connection.prepareStatement(arguments[0], new String[]{"id", "due"})) {
            insert.executeUpdate();
            ResultSet keys = insert.getGeneratedKeys();
            keys.next();
            return arguments[1].equals("id") ? keys.getLong(1) : keys.getTimestamp(2, Calendar.getInstance()).getTime();
        }
    }

    private static void apply(PreparedStatement statement, String word) throws SQLException {
        if (word.charAt(1) == '<') {
            statement.setCharacterStream(word.charAt(0) - '0', new StringReader(word.substring(2)), word.length() - 2);
            return;
        }
        if (word.charAt(1) == '~') {
            statement.setObject(word.charAt(0) - '0', Double.valueOf(word.substring(2)), Types.BIGINT);
            return;
        }
        switch (word) {
            case "add" -> statement.addBatch();
            case "clear" -> statement.clearBatch();
            case "batch" -> statement.executeBatch();
            case "query" -> statement.executeQuery();
            case "run" -> statement.execute();
            default -> statement.setObject(word.charAt(0) - '0',
                    word.endsWith("null") ? null : Integer.valueOf(word.substring(2)));
        }
    }
}

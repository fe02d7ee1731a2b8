package driver;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.springframework.context.ApplicationContext;

/** Runs a statement in a local transaction, and commits even after its failure. */
final class AtStatements {

    private AtStatements() {
    }

    /**
     * The arguments are the SQL and a script of words: {@code INDEX=VALUE}, {@code add}, {@code clear}, {@code batch} or {@code run}. Returns
     * the messages of the failures.
     */
    static String run(ApplicationContext beans, String... arguments) {
        StringBuilder failures = new StringBuilder();
        try (Connection connection = beans.getBean(Databases.class).source("orders").getConnection()) {
            connection.setAutoCommit(false);
            try (PreparedStatement statement = connection.prepareStatement(arguments[0])) {
                for (String word : arguments[1].split(" ")) {
                    apply(statement, word);
                }
            } catch (SQLException | RuntimeException e) {
                failures.append(e);
            }
            connection.commit();
        } catch (SQLException e) {
            failures.append(e);
        }
        return failures.toString();
    }

    private static void apply(PreparedStatement statement, String word) throws SQLException {
        switch (word) {
            case "add" -> statement.addBatch();
            case "clear" -> statement.clearBatch();
            case "batch" -> statement.executeBatch();
            case "run" -> statement.execute();
            default -> statement.setObject(word.charAt(0) - '0',
                    word.endsWith("null") ? null : Integer.valueOf(word.substring(2)));
        }
    }
}

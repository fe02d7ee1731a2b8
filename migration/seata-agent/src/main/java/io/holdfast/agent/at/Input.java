package io.holdfast.agent.at;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/** What the application has given to a statement, and a driver forgets or consumes when it executes that. Confined like its statement. */
interface Input {

    /** @param statement a statement proxy of the client */
    static Input of(Object statement) {
        return statement instanceof PreparedStatement ? Parameters.of(statement) : TextBatch.of(statement);
    }

    /** Whether {@code executeBatch} is running. */
    boolean isBatch();

    /** Returns false, and begins nothing, if the batch is empty. */
    boolean beginBatch();

    void clearBatch();

    /** Prepares the driver's statement to repeat its last execution. */
    void restore(Statement target) throws SQLException;

    /** Executes each element of the batch as a statement of its own, and returns their update counts. */
    int[] executeSeparately(Statement proxy, Statement target) throws SQLException;
}

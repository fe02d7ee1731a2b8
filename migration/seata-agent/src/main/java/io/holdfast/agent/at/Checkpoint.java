package io.holdfast.agent.at;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import org.jspecify.annotations.Nullable;

/** A point to which a local transaction can return, to repeat a statement. */
final class Checkpoint {

    /** Cannot be returned to. */
    static final Checkpoint NONE = new Checkpoint(null, null);

    private final @Nullable Connection connection;
    private final @Nullable Savepoint savepoint;

    private Checkpoint(@Nullable Connection connection, @Nullable Savepoint savepoint) {
        this.connection = connection;
        this.savepoint = savepoint;
    }

    /** For a transaction that has written nothing yet. It costs no round trip. */
    static Checkpoint atStart(Connection connection) {
        return new Checkpoint(connection, null);
    }

    static Checkpoint atSavepoint(Connection connection) throws SQLException {
        try {
            return new Checkpoint(connection, connection.setSavepoint());
        } catch (SQLFeatureNotSupportedException e) {
            return NONE;
        }
    }

    boolean canReturn() {
        return connection != null;
    }

    /** Undoes everything since this point, and releases it. Returns false if that is impossible. */
    boolean tryReturn() throws SQLException {
        if (connection == null) {
            return false;
        }
        if (savepoint == null) {
            connection.rollback();
        } else {
            connection.rollback(savepoint);
        }
        release();
        return true;
    }

    void release() throws SQLException {
        if (connection != null && savepoint != null) {
            connection.releaseSavepoint(savepoint);
        }
    }
}

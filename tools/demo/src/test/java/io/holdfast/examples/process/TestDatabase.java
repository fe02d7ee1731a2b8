package io.holdfast.examples.process;

import io.holdfast.components.MissingProgramException;
import io.holdfast.components.WorkDirectory;
import java.io.IOException;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** One PostgreSQL server for all tests of this virtual machine; every test class takes a database of its own. */
public final class TestDatabase {
    private static @Nullable EmbeddedDatabase server;

    private TestDatabase() {
    }

    /** Creates an empty database and returns its JDBC URL. */
    public static synchronized String create(String name) throws IOException, SQLException, MissingProgramException {
        EmbeddedDatabase running = server;
        if (running == null) {
            running = EmbeddedDatabase.start(WorkDirectory.create());
            server = running;
        }
        running.createDatabase(name);
        return running.url(name);
    }
}

package io.holdfast.examples.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.holdfast.components.MissingProgramException;
import io.holdfast.components.PostgresServer;
import io.holdfast.components.Sql;
import io.holdfast.components.WorkDirectory;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** A PostgreSQL server of this run on a free port, which contains only the data of the run. Thread-safe. */
public final class EmbeddedDatabase implements AutoCloseable {
    private static final String WORKING_DIRECTORY_PROPERTY = "ot.epg.working-dir";
    private static final String USER = "postgres";
    private static final Duration START_WAIT = Duration.ofSeconds(60);

    static {
        // At INFO the library reports how it unpacks itself, in between the demo's own output. A level that the user has set is kept.
        if (LoggerFactory.getLogger("io.zonky.test.db.postgres") instanceof Logger library
                && library.getLevel() == null) {
            library.setLevel(Level.WARN);
        }
    }

    private final EmbeddedPostgres postgres;

    private EmbeddedDatabase(EmbeddedPostgres postgres) {
        this.postgres = postgres;
    }

    /** Whether its programs came with this one. */
    public static boolean isHere() {
        return Stream.of("x86_64", "arm_64")
                .anyMatch(cpu -> EmbeddedDatabase.class.getResource("/postgres-linux-" + cpu + ".txz") != null);
    }

    /**
     * Unpacks and starts the server inside the directory.
     *
     * @throws MissingProgramException if it cannot run on this machine
     */
    public static synchronized EmbeddedDatabase start(WorkDirectory directory) throws MissingProgramException {
        String before = System.getProperty(WORKING_DIRECTORY_PROPERTY);
        // The only way to keep the library from creating a directory elsewhere, which would never be deleted.
        System.setProperty(WORKING_DIRECTORY_PROPERTY, directory.resolve("postgres-binaries").toString());
        try {
            return unpackAndStart(directory);
        } finally {
            if (before == null) {
                System.clearProperty(WORKING_DIRECTORY_PROPERTY);
            } else {
                System.setProperty(WORKING_DIRECTORY_PROPERTY, before);
            }
        }
    }

    private static EmbeddedDatabase unpackAndStart(WorkDirectory directory) throws MissingProgramException {
        try {
            return new EmbeddedDatabase(EmbeddedPostgres.builder()
                    .setDataDirectory(directory.resolve(PostgresServer.DATA)).setCleanDataDirectory(false)
                    .setRegisterShutdownHook(false).setPGStartupWait(START_WAIT)
                    // The library's defaults disable durability, and then a crash test proves nothing.
                    .setServerConfig("fsync", "on").setServerConfig("synchronous_commit", "on")
                    .setServerConfig("max_connections", "90").setServerConfig("shared_buffers", "32MB")
                    .setErrorRedirector(ProcessBuilder.Redirect.appendTo(directory.resolve("postgres.log").toFile()))
                    .setOutputRedirector(ProcessBuilder.Redirect.appendTo(directory.resolve("postgres.log").toFile()))
                    .start());
        } catch (IOException | IllegalStateException e) {
            throw new MissingProgramException("cannot start PostgreSQL: " + e.getMessage()
                    + ". Running as root requires permission to use 'unshare -U' (package util-linux); otherwise run"
                    + " the demo as an ordinary user.", e);
        }
    }

    /** Creates an empty database. */
    public void createDatabase(String name) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url(USER))) {
            Sql.update(connection, "CREATE DATABASE " + name);
        }
    }

    /** The JDBC URL of a database, including the user. */
    public String url(String database) {
        return postgres.getJdbcUrl(USER, database);
    }

    @Override
    public void close() throws IOException {
        postgres.close();
    }
}

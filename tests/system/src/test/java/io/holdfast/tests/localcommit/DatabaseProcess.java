package io.holdfast.tests.localcommit;

import io.holdfast.components.MariaDbServer;
import io.holdfast.components.PostgresServer;
import io.holdfast.components.Site;
import io.holdfast.fence.Dialect;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A database server with durable commits that can be killed and restarted on the same data and port. */
final class DatabaseProcess implements AutoCloseable {

    /** Records the last command of a server's installation, which is the one that starts it. */
    private static final class RecordingSite implements Site {
        private final OwnSite site;
        private ProcessBuilder command = new ProcessBuilder();
        private @Nullable Process process;

        RecordingSite(OwnSite site) {
            this.site = site;
        }

        @Override
        public Path directory() {
            return site.directory();
        }

        @Override
        public Process start(String name, ProcessBuilder builder) throws IOException {
            command = builder;
            process = site.start(name, builder);
            return process;
        }
    }

    private static final long POLL_MILLIS = 200;

    private final boolean isPostgres;
    private final RecordingSite recording;
    private final UnaryOperator<String> urls;

    DatabaseProcess(Dialect dialect, OwnSite site) throws Exception {
        isPostgres = dialect == Dialect.POSTGRESQL;
        Components.require(isPostgres ? PostgresServer.programs() : MariaDbServer.programs());
        recording = new RecordingSite(site);
        urls = isPostgres ? PostgresServer.start(recording)::url : MariaDbServer.start(recording)::url;
    }

    /** Returns the URL of a new database. */
    String create(String name) {
        new JdbcTemplate(new DriverManagerDataSource(systemUrl())).execute("create database " + name);
        return urls.apply(name);
    }

    /** Sends SIGKILL to the server and, on PostgreSQL, to the processes of its sessions. */
    void sigkill() throws IOException {
        ProcessHandle server = server().orElseThrow();
        List<ProcessHandle> processes = Stream.concat(Stream.of(server), server.descendants()).toList();
        processes.forEach(ProcessHandle::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }

    /** Waits for crash recovery. PostgreSQL refuses to start until its last old process has ended, so the start is retried. */
    void startAgain() throws Exception {
        Eventually.holds("the database accepts connections", Deployment.TIMEOUT, () -> {
            try (Connection connection = DriverManager.getConnection(systemUrl())) {
                return connection.isValid(0);
            } catch (SQLException down) {
                if (!Objects.requireNonNull(recording.process).isAlive()) {
                    recording.start("restart", recording.command);
                }
                Eventually.pass(POLL_MILLIS);
                return false;
            }
        });
    }

    private String systemUrl() {
        return urls.apply(isPostgres ? "postgres" : "mysql");
    }

    private Optional<ProcessHandle> server() throws IOException {
        if (!isPostgres) {
            return Optional.ofNullable(recording.process).map(Process::toHandle);
        }
        Path pidFile = recording.directory().resolve(PostgresServer.DATA).resolve("postmaster.pid");
        return ProcessHandle.of(Long.parseLong(Files.readAllLines(pidFile).getFirst()));
    }

    /** Stops the server cleanly, so that PostgreSQL frees its shared memory. Close its clients first. */
    @Override
    public void close() throws IOException {
        server().ifPresent(server -> {
            server.destroy();
            server.onExit().orTimeout(Deployment.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        });
    }
}

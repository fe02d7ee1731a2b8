package io.holdfast.components;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The directory and the processes of one run. Closing it, or the shutdown of this JVM, ends the processes and deletes the directory. The
 * processes are recorded in a file, so that a surviving child or the next run can end them after a SIGKILL. Thread-safe.
 */
public final class WorkDirectory implements Site, AutoCloseable {
    private static final String PREFIX = "holdfast-run-";
    private static final String OWNER_FILE = "owner";
    private static final String PROCESSES_FILE = "processes";
    private static final int DELETE_ATTEMPTS = 20;
    private static final int DELETE_PAUSE_MILLIS = 100;
    private static final int END_SECONDS = 5;

    private final Path path;
    private final Thread shutdownHook = new Thread(this::interrupt, "work-directory-cleanup");
    private boolean isClosed;
    private volatile boolean isInterrupted;

    private WorkDirectory(Path path) {
        this.path = path;
    }

    /** Creates the directory of a new run in the system's temporary directory. */
    public static WorkDirectory create() throws IOException {
        return create(Path.of(System.getProperty("java.io.tmpdir")));
    }

    public static WorkDirectory create(Path parent) throws IOException {
        Path path = Files.createTempDirectory(parent, PREFIX).toRealPath();
        Files.writeString(path.resolve(OWNER_FILE), ProcessMark.of(ProcessHandle.current()).toString());
        WorkDirectory directory = new WorkDirectory(path);
        Runtime.getRuntime().addShutdownHook(directory.shutdownHook);
        return directory;
    }

    /** Ends the processes and deletes the directories of killed runs; active runs are not affected. */
    public static void sweepOrphans() {
        sweepOrphans(Path.of(System.getProperty("java.io.tmpdir")));
    }

    static void sweepOrphans(Path parent) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(parent, PREFIX + "*")) {
            entries.forEach(found::add);
        } catch (IOException e) {
            return; // an unreadable temporary directory contains none of our files
        }
        for (Path path : found) {
            // Without an owner file the directory is being created at this moment, or belongs to another user.
            if (readMarks(path.resolve(OWNER_FILE)).stream().anyMatch(owner -> owner.alive().isEmpty())) {
                discard(path);
            }
        }
    }

    /** Ends the processes of the directory, except the caller's, and deletes it. Does as much as possible and never throws. */
    public static void discard(Path path) {
        Optional<ProcessHandle> postgres = databaseServer(path);
        readMarks(path.resolve(PROCESSES_FILE)).stream().map(ProcessMark::alive).flatMap(Optional::stream)
                .filter(process -> !process.equals(ProcessHandle.current()) && !postgres.equals(Optional.of(process)))
                .forEach(ProcessHandle::destroyForcibly);
        postgres.ifPresent(WorkDirectory::end);
        for (int attempt = 0; attempt < DELETE_ATTEMPTS && !delete(path); attempt++) {
            pause();
        }
    }

    /** A path inside this directory. */
    public Path resolve(String name) {
        return path.resolve(name);
    }

    @Override
    public Path directory() {
        return path;
    }

    /** Starts a process as a part of the run. The output of an earlier process with the same name is kept. */
    @Override
    public Process start(String name, ProcessBuilder builder) throws IOException {
        return launch(
                builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log(name).toFile()))
                        .redirectInput(Path.of("/dev/null").toFile()));
    }

    /** A view whose processes have their standard input and output connected to this process. Only their errors go to the log. */
    public Site piped() {
        return new Site() {

            @Override
            public Path directory() {
                return path;
            }

            @Override
            public Process start(String name, ProcessBuilder builder) throws IOException {
                return launch(builder.redirectError(ProcessBuilder.Redirect.appendTo(log(name).toFile())));
            }
        };
    }

    private Process launch(ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        try {
            adopt(process.toHandle());
        } catch (IOException e) {
            process.destroyForcibly();
            throw e;
        }
        return process;
    }

    /** Copies the logs and journals, and returns the new location. */
    public Path saveEvidence(Path target) throws IOException {
        Files.createDirectories(target);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "*.{log,jsonl}")) {
            for (Path file : files) {
                Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return target;
    }

    /** Records a process that must not outlive the run. */
    synchronized void adopt(ProcessHandle process) throws IOException {
        if (isClosed) {
            throw new IOException("the run has ended");
        }
        Files.writeString(path.resolve(PROCESSES_FILE), ProcessMark.of(process) + "\n", StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Whether this JVM is shutting down, for example after Ctrl-C, which explains all further errors. */
    public boolean isInterrupted() {
        return isInterrupted;
    }

    private void interrupt() {
        isInterrupted = true;
        close();
    }

    /** Ends all processes of the run and deletes the directory. Safe to call twice. */
    @Override
    public synchronized void close() {
        isClosed = true;
        discard(path);
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down: the hook runs, and finds nothing to delete.
        }
    }

    private static List<ProcessMark> readMarks(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.UTF_8).stream().map(ProcessMark::parse)
                    .flatMap(Optional::stream).toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** PostgreSQL may have detached itself from its starter, so it is found by the pid file in its data directory. */
    private static Optional<ProcessHandle> databaseServer(Path path) {
        try (Stream<String> lines = Files.lines(path.resolve(PostgresServer.DATA).resolve("postmaster.pid"))) {
            return lines.findFirst().flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.trim())))
                    .filter(WorkDirectory::isPostgres);
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    private static boolean isPostgres(ProcessHandle handle) {
        return handle.info().command().map(command -> command.contains("postgres")).orElse(false);
    }

    /** PostgreSQL stops cleanly once its clients are gone; if killed, it would leave shared memory behind. */
    private static void end(ProcessHandle process) {
        process.destroy();
        if (!awaitEnd(process)) {
            process.destroyForcibly();
            awaitEnd(process);
        }
    }

    private static boolean awaitEnd(ProcessHandle process) {
        long giveUpAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(END_SECONDS);
        // onExit() is not used: on systems that do not reap orphans, a process that has ended still counts as alive, but has no command.
        while (isPostgres(process) && System.nanoTime() - giveUpAtNanos < 0) {
            pause();
        }
        return !isPostgres(process);
    }

    /** Deletes a directory tree, and returns whether it is gone. */
    public static boolean delete(Path path) {
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
            return true;
        } catch (IOException | UncheckedIOException e) {
            return Files.notExists(path); // dying processes may still write: the caller tries again
        }
    }

    private static void pause() {
        try {
            Thread.sleep(DELETE_PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

package io.holdfast.bench.process;

import io.holdfast.components.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The directory and the processes of a database server, inside a workplace. Thread-safe. */
public final class DatabaseSite implements Site, AutoCloseable {
    /** A clean shutdown releases the server's shared memory, which a kill would leave behind. */
    private static final Duration SHUTDOWN_LIMIT = Duration.ofSeconds(10);

    private final Workplace workplace;
    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    public DatabaseSite(Workplace workplace) throws IOException {
        this.workplace = workplace;
        this.directory = workplace.newDirectory("database").toRealPath();
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public synchronized Process start(String name, ProcessBuilder builder) throws IOException {
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log(name).toFile()));
        Process process = Launch.start(builder, workplace);
        processes.add(process);
        return process;
    }

    /** CPU time of the server so far. */
    public synchronized long cpuNanos() {
        return processes.stream().filter(Process::isAlive).map(Process::toHandle).mapToLong(ProcessUsage::treeCpuNanos)
                .sum();
    }

    @Override
    public synchronized void close() {
        for (Process process : processes) {
            process.destroy();
            try {
                process.waitFor(SHUTDOWN_LIMIT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            Launch.kill(process, workplace);
        }
        workplace.discard(directory);
    }
}

package io.holdfast.bench.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The resources that a process has used, as Linux reports them.
 *
 * @param diskBytes     written to storage
 * @param sentBytes     TCP payload of the connections that are open now
 * @param receivedBytes likewise
 * @param threads       by thread id
 */
public record ProcessUsage(long cpuNanos, long diskBytes, long sentBytes, long receivedBytes,
        Map<String, ThreadTime> threads) {
    private static final Pattern WRITTEN = Pattern.compile("(?m)^write_bytes: (\\d+)");
    private static final Pattern SENT = Pattern.compile("bytes_acked:(\\d+)");
    private static final Pattern RECEIVED = Pattern.compile("bytes_received:(\\d+)");
    private static final Pattern RUN_TIME = Pattern.compile("^(\\d+)");

    /** @param name shortened by Linux to 15 characters */
    public record ThreadTime(String name, long cpuNanos) {}

    /** Reads the totals of processes, given by name and process id. */
    public static Map<String, ProcessUsage> of(Map<String, Long> pids) throws IOException, InterruptedException {
        String sockets = sockets();
        Map<String, ProcessUsage> usage = new LinkedHashMap<>();
        for (Map.Entry<String, Long> process : pids.entrySet()) {
            long pid = process.getValue();
            Path proc = Path.of("/proc", Long.toString(pid));
            String own = sockets.lines().filter(line -> line.contains("pid=" + pid + ","))
                    .collect(Collectors.joining("\n"));
            Duration cpu = ProcessHandle.of(pid).flatMap(handle -> handle.info().totalCpuDuration())
                    .orElseThrow(() -> new IOException(process.getKey() + " is no longer running"));
            usage.put(process.getKey(),
                    new ProcessUsage(cpu.toNanos(), sum(WRITTEN, Files.readString(proc.resolve("io"))),
                            sum(SENT, own), sum(RECEIVED, own), threads(proc)));
        }
        return usage;
    }

    /** Linux counts traffic by socket, not by process. */
    private static String sockets() throws IOException, InterruptedException {
        String needed = "measuring network traffic requires the program ss: install iproute2";
        Process ss;
        try {
            ss = new ProcessBuilder("ss", "--tcp", "--info", "--numeric", "--processes", "--oneline")
                    .redirectErrorStream(true).start();
        } catch (IOException e) {
            throw new IOException(needed, e);
        }
        String text = new String(ss.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (ss.waitFor() != 0) {
            throw new IOException(needed + " (" + text.strip() + ")");
        }
        return text;
    }

    private static Map<String, ThreadTime> threads(Path proc) throws IOException {
        Map<String, ThreadTime> threads = new HashMap<>();
        try (Stream<Path> tasks = Files.list(proc.resolve("task"))) {
            for (Path task : tasks.toList()) {
                try {
                    threads.put(task.getFileName().toString(),
                            new ThreadTime(Files.readString(task.resolve("comm")).strip(),
                                    sum(RUN_TIME, Files.readString(task.resolve("schedstat")))));
                } catch (IOException e) {
                    // The thread has just ended.
                }
            }
        }
        return threads;
    }

    private static long sum(Pattern number, String text) {
        return number.matcher(text).results().mapToLong(match -> Long.parseLong(match.group(1))).sum();
    }

    public ProcessUsage since(ProcessUsage earlier) {
        Map<String, ThreadTime> used = new HashMap<>(threads);
        earlier.threads.forEach((id, before) -> used.computeIfPresent(id,
                (key, now) -> new ThreadTime(now.name, now.cpuNanos - before.cpuNanos)));
        return new ProcessUsage(cpuNanos - earlier.cpuNanos, diskBytes - earlier.diskBytes,
                sentBytes - earlier.sentBytes, receivedBytes - earlier.receivedBytes, used);
    }

    /** The time of the JIT compilers, which does not grow with the load. */
    public long compilerNanos() {
        return threads.values().stream().filter(ProcessUsage::isCompiler).mapToLong(ThreadTime::cpuNanos).sum();
    }

    /** Ignores the JIT compilers. */
    public ThreadTime busiestThread() {
        return threads.values().stream().filter(thread -> !isCompiler(thread))
                .max(Comparator.comparingLong(ThreadTime::cpuNanos)).orElseThrow();
    }

    private static boolean isCompiler(ThreadTime thread) {
        return thread.name.contains("Compiler");
    }
}

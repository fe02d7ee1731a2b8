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
    private static final Pattern RESIDENT_KIBIBYTES = Pattern.compile("VmRSS:\\s*(\\d+)");
    private static final Pattern PEAK_RESIDENT_KIBIBYTES = Pattern.compile("VmHWM:\\s*(\\d+)");
    /** Linux reports CPU time in hundredths of a second, whatever the kernel's own tick rate. */
    private static final long TICK_NANOS = 10_000_000;
    /** Positions in a {@code stat} file after the name: user and system time, then both for exited children. */
    private static final int FIRST_TIME_FIELD = 11;
    private static final int TIME_FIELDS = 4;
    private static final Pattern RUN_TIME = Pattern.compile("^(\\d+)");

    /** @param name shortened by Linux to 15 characters */
    public record ThreadTime(String name, long cpuNanos) {}

    /** Reads the totals of processes, given by name and process id. */
    public static Map<String, ProcessUsage> of(Map<String, Long> pids) throws IOException, InterruptedException {
        String sockets = sockets();
        Map<String, ProcessUsage> usage = new LinkedHashMap<>();
        for (Map.Entry<String, Long> process : pids.entrySet()) {
            long pid = process.getValue();
            Path proc = directory(pid);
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

    public static long residentBytes(long pid) throws IOException {
        return sum(RESIDENT_KIBIBYTES, Files.readString(directory(pid).resolve("status"))) << 10;
    }

    /** The largest resident set since the process started. */
    public static double peakResidentMebibytes(long pid) throws IOException {
        return sum(PEAK_RESIDENT_KIBIBYTES, Files.readString(directory(pid).resolve("status"))) / 1024.0;
    }

    /** CPU time of the JIT compiler threads that a JVM has now. It falls when the JVM ends an idle one. */
    public static long compilerNanos(long pid) throws IOException {
        return compilerNanos(threads(directory(pid)));
    }

    /** CPU time of a process and its descendants, including those that have exited. */
    public static long treeCpuNanos(ProcessHandle root) {
        return Stream.concat(Stream.of(root), root.descendants()).mapToLong(process -> {
            try {
                String stat = Files.readString(directory(process.pid()).resolve("stat"));
                return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ")).skip(FIRST_TIME_FIELD)
                        .limit(TIME_FIELDS).mapToLong(Long::parseLong).sum() * TICK_NANOS;
            } catch (IOException e) {
                return 0; // it has exited since it was listed
            }
        }).sum();
    }

    private static Path directory(long pid) {
        return Path.of("/proc", Long.toString(pid));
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
        return compilerNanos(threads);
    }

    private static long compilerNanos(Map<String, ThreadTime> threads) {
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

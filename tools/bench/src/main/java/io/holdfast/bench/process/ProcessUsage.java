package io.holdfast.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Resource usage of a process, from Linux's {@code /proc}. */
public final class ProcessUsage {
    /** Linux reports CPU time in hundredths of a second, whatever the kernel's own tick rate. */
    private static final long TICK_NANOS = 10_000_000;
    /** Positions in a {@code stat} file after the name: user and system time, then both for exited children. */
    private static final int FIRST_TIME_FIELD = 11;
    private static final int OWN_TIMES = 2;
    private static final int OWN_AND_CHILD_TIMES = 4;

    private ProcessUsage() {
    }

    /** The largest resident set since the process started. */
    public static double peakResidentMebibytes(long pid) throws IOException {
        String line = Files.readAllLines(directory(pid).resolve("status")).stream()
                .filter(each -> each.startsWith("VmHWM:"))
                .findFirst().orElseThrow(() -> new IOException("the kernel reports no peak memory for process " + pid));
        return Long.parseLong(line.replaceAll("[^0-9]", "")) / 1024.0;
    }

    /** CPU time of the JIT compiler threads that a JVM has now. It falls when the JVM ends an idle one. */
    public static long compilerNanos(long pid) throws IOException {
        try (Stream<Path> threads = Files.list(directory(pid).resolve("task"))) {
            return threads.flatMap(ProcessUsage::stat).filter(stat -> stat.contains(" CompilerThre"))
                    .mapToLong(stat -> nanos(stat, OWN_TIMES)).sum();
        }
    }

    /** CPU time of a process and its descendants, including those that have exited. */
    static long treeCpuNanos(ProcessHandle root) {
        return Stream.concat(Stream.of(root), root.descendants()).flatMap(process -> stat(directory(process.pid())))
                .mapToLong(stat -> nanos(stat, OWN_AND_CHILD_TIMES)).sum();
    }

    private static Path directory(long pid) {
        return Path.of("/proc", Long.toString(pid));
    }

    private static Stream<String> stat(Path directory) {
        try {
            return Stream.of(Files.readString(directory.resolve("stat")));
        } catch (IOException e) {
            return Stream.empty(); // it has exited since it was listed
        }
    }

    private static long nanos(String stat, int fields) {
        return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ")).skip(FIRST_TIME_FIELD).limit(fields)
                .mapToLong(Long::parseLong).sum() * TICK_NANOS;
    }
}

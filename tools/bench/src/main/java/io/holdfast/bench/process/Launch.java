package io.holdfast.bench.process;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts the JVMs of a benchmark like this one: with the flags and the class path of the launcher. */
final class Launch {

    private Launch() {
    }

    /** The flags of this JVM without agents, which belong to this JVM only. */
    static List<String> flags() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag -> !flag.startsWith("-javaagent") && !flag.startsWith("-agent")
                        && !flag.startsWith("-Dholdfast."))
                .toList();
    }

    /** An application has neither the launcher's tuning nor its start-up cache. Only a limit on the compilers, as in tests, is kept. */
    static List<String> applicationFlags() {
        return Stream.concat(Stream.of("-Xmx1g"),
                flags().stream().filter(flag -> !flag.startsWith("-X") || flag.startsWith("-XX:TieredStopAtLevel")))
                .toList();
    }

    /** The flags that the launcher adds for a server. */
    static List<String> serverFlags() {
        String flags = System.getenv("HOLDFAST_BENCH_SERVER_OPTS");
        return flags == null || flags.isBlank() ? List.of() : List.of(flags.strip().split("\\s+"));
    }

    static ProcessBuilder java(String mainClass, List<String> arguments, Path output) {
        return java(flags(), mainClass, arguments, output);
    }

    static ProcessBuilder java(List<String> flags, String mainClass, List<String> arguments, Path output) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(flags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass));
        command.addAll(arguments);
        return new ProcessBuilder(command).redirectError(Redirect.appendTo(output.toFile()));
    }

    /** Processor time so far. */
    static long cpuNanos(Process process, String name, Path output) throws ChildFailed {
        return process.info().totalCpuDuration().map(Duration::toNanos)
                .orElseThrow(() -> new ChildFailed(name + " is no longer running", output));
    }

    static void kill(Process process, Workplace workplace) {
        process.destroyForcibly();
        boolean interrupted = false;
        while (process.isAlive()) {
            try {
                process.waitFor();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        workplace.forget(process);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    static Process start(ProcessBuilder builder, Workplace workplace) throws IOException {
        Process process = builder.start();
        workplace.adopt(process);
        return process;
    }
}

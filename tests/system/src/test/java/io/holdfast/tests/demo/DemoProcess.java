package io.holdfast.tests.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.cli.Holdfast;
import io.holdfast.testkit.server.StartupCache;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** {@code holdfast demo} in a JVM of its own, with the class path and the flags of the launcher, in a directory of its own. */
final class DemoProcess {
    /** As the launcher's; the services get them from the demo. */
    private static final List<String> JVM_FLAGS = List.of("-XX:+ExitOnOutOfMemoryError", "-XX:-UsePerfData",
            "-Xmx512m");

    private final Path directory;
    private final Process process;

    private DemoProcess(Path directory, Process process) {
        this.directory = directory;
        this.process = process;
    }

    /** Starts a run whose files are all below the directory, which must exist. */
    static DemoProcess start(Path directory, String... options) throws IOException {
        return start(directory, Map.of(), options);
    }

    static DemoProcess start(Path directory, Map<String, String> environment, String... options) throws IOException {
        return start(List.of(), directory, environment, options);
    }

    /** Starts a run whose processes all share one of the cores that this process may use. */
    static DemoProcess startOnOneCore(Path directory, String... options) throws IOException {
        String core = Pattern.compile("Cpus_allowed_list:\\s*(\\d+)")
                .matcher(Files.readString(Path.of("/proc/self/status")))
                .results().findFirst().orElseThrow().group(1);
        return start(List.of("taskset", "-c", core), directory, Map.of(), options);
    }

    private static DemoProcess start(List<String> wrapper, Path directory, Map<String, String> environment,
            String... options) throws IOException {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        List<String> command = new ArrayList<>(wrapper);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_FLAGS);
        command.addAll(StartupCache.options(ServerProcess.classPath()));
        command.addAll(List.of("-Djava.io.tmpdir=" + temporary, "-cp", ServerProcess.classPathWithTools(),
                Holdfast.class.getName(), "demo", "--report=" + directory.resolve("report.json")));
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        return new DemoProcess(directory, builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile()).start());
    }

    Process process() {
        return process;
    }

    /** The directory for temporary files. */
    Path temporary() {
        return directory.resolve("tmp");
    }

    Path report() {
        return directory.resolve("report.json");
    }

    /** What it has printed so far. */
    String said() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    /** Waits for the run to pass, and returns its report. */
    JsonNode awaitSuccess(Duration timeout) throws IOException, InterruptedException {
        try {
            assertThat(process.waitFor(timeout)).as("%s", said()).isTrue();
            assertThat(process.exitValue()).as("%s", said()).isZero();
            return new ObjectMapper().readTree(report().toFile());
        } finally {
            process.destroy();
        }
    }
}

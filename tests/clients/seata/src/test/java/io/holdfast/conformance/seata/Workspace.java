package io.holdfast.conformance.seata;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** The directories of this module, and the start of processes that end with this JVM. */
final class Workspace {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root"));
    private static final String TARGET = System.getProperty("holdfast.target", "target");
    private static final Path MODULE = ROOT.resolve("tests/clients/seata");
    /** Tests need a fast start, and the benchmark needs optimised code. */
    private static final List<String> JVM_OPTIONS = List.of(System
            .getProperty("holdfast.jvmOptions", "-Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1").split(" ", -1));
    private static final AtomicInteger LOGS = new AtomicInteger();

    static final boolean HAS_CUSTOM_JVM_OPTIONS = System.getProperty("holdfast.jvmOptions") != null;
    static final Path DRIVER = MODULE.resolve("src/test/driver");
    static final Path BUILD = MODULE.resolve(TARGET);
    static final Path SERVER_LIBRARIES = ROOT.resolve("tools/cli").resolve(TARGET).resolve("holdfast/lib");
    static final Path AGENT = ROOT.resolve("migration/seata-agent").resolve(TARGET)
            .resolve("agent/holdfast-seata-agent.jar");

    private Workspace() {
    }

    static Path newLog(String name) throws IOException {
        Path directory = Files.createDirectories(BUILD.resolve("logs").resolve(ClientVersion.SELECTED.number()));
        return directory.resolve(ProcessHandle.current().pid() + "-" + LOGS.incrementAndGet() + "-" + name + ".log");
    }

    static ProcessBuilder java(List<String> arguments) {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(JVM_OPTIONS);
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    static Process start(ProcessBuilder builder) throws IOException {
        Process process = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return process;
    }
}

package io.holdfast.tests.golang;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testkit.component.Components;
import io.holdfast.tests.process.DocumentShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Runs the tools that these tests need. */
final class Commands {
    static final Path ROOT = Path.of(System.getProperty("holdfast.root", "../..")).toAbsolutePath().normalize();
    private static final Duration LIMIT = Duration.ofMinutes(30);

    private Commands() {
    }

    /** Returns the output. Fails unless the exit code is 0. */
    static String run(Path directory, Map<String, String> environment, String... command)
            throws IOException, InterruptedException {
        Components.require("install Go 1.27 or newer", "go");
        Path output = Files.createTempFile("holdfast-go", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        try {
            boolean hasEnded = process.waitFor(LIMIT);
            String printed = Files.readString(output);
            assertThat(hasEnded && process.exitValue() == 0).as("%s succeeds:%n%s", String.join(" ", command), printed)
                    .isTrue();
            return printed;
        } finally {
            DocumentShell.end(process);
            Files.delete(output);
        }
    }

    /** Builds the programs in src/test/go, with optimizations, and returns their executable. */
    static String buildServices(Path directory) throws IOException, InterruptedException {
        String executable = directory.resolve("services").toString();
        run(ROOT.resolve("tests/system/src/test/go"), Map.of("CGO_ENABLED", "0"), "go", "build", "-buildvcs=false",
                "-o",
                executable, ".");
        return executable;
    }
}

package io.holdfast.components;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessTest {

    @TempDir
    private Path parent;

    @Test
    void outputExcludesEarlierProcessesOfTheSameName() throws Exception {
        try (WorkDirectory directory = WorkDirectory.create(parent)) {
            ChildProcess child = start(directory, "echo \"process $$.\"; exec sleep 600");
            child.awaitOutput(child.pid() + ".");
            Process first = child.process();

            child.restart();
            child.awaitOutput(child.pid() + ".");

            assertThat(first.isAlive()).isFalse();
            assertThat(child.output().lines()).containsExactly("process " + child.pid() + ".");
            assertThat(Files.readAllLines(directory.log("child"))).hasSize(2);
        }
    }

    @Test
    void earlyExitIsReportedWithTheOutput() throws Exception {
        try (WorkDirectory directory = WorkDirectory.create(parent)) {
            ChildProcess child = start(directory, "echo disk full; exit 3");

            assertThatThrownBy(() -> child.awaitOutput("listening")).isInstanceOf(IOException.class)
                    .hasMessageContainingAll("child", "exit code 3", "disk full");
        }
    }

    private static ChildProcess start(WorkDirectory directory, String script) throws IOException {
        return ChildProcess.start(directory, "child", new ProcessBuilder("sh", "-c", script));
    }
}

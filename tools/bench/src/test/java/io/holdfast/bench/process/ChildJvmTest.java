package io.holdfast.bench.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.bench.child.ChildMain;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.WorkDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ChildJvmTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @Test
    void aChildThatFailsIsReportedWithItsOutput() throws Exception {
        try (WorkDirectory files = WorkDirectory.create(directory);
                ChildJvm child = start(files, "nobody")) {
            assertThatThrownBy(() -> child.await(LIMIT, String.class)).isInstanceOf(IOException.class)
                    .hasMessageContaining("exit code 1").hasMessageContaining("Task.nobody");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aServerThatDoesNotStartIsReportedWithItsOutput() throws Exception {
        try (WorkDirectory files = WorkDirectory.create(directory)) {
            Files.createFile(HoldfastServer.dataDirectory(files, "no-directory"));
            try (HoldfastServer server = HoldfastServer.start(files, "no-directory",
                    Jvms.server("io.holdfast.bench.PackagedServer", Map.of()))) {
                assertThatThrownBy(server::awaitListening).isInstanceOf(IOException.class)
                        .hasMessageContaining("exit code 3").hasMessageContaining("no-directory");
            }
        }
    }

    private static ChildJvm start(WorkDirectory files, String role) throws Exception {
        return ChildJvm.start(files, Jvms.child(ChildMain.class), List.of(role), line -> {
        });
    }
}

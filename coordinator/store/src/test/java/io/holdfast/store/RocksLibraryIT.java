package io.holdfast.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.engine.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each case is a process of its own, because a process loads the library once. */
class RocksLibraryIT {

    @TempDir
    Path directory;

    private Path temporary;
    private Path store;

    /** Loads the library and ends as if it was killed: nothing that waits for the end of a process runs. */
    static final class Killed {
        private Killed() {
        }

        public static void main(String[] arguments) {
            try {
                RocksLibrary.load(Path.of(arguments[0]));
                System.out.println("loaded");
            } catch (StorageException e) {
                System.out.println(e.getMessage());
            }
            System.out.flush();
            Runtime.getRuntime().halt(0);
        }
    }

    @BeforeEach
    void setUp() throws IOException {
        temporary = Files.createDirectory(directory.resolve("temporary"));
        store = Files.createDirectory(directory.resolve("store"));
    }

    @Test
    void aKilledProcessLeavesNothing() throws Exception {
        assertThat(run(temporary, store)).isEqualTo("loaded");
        assertThat(temporary).isEmptyDirectory();
        assertThat(store).isEmptyDirectory();
    }

    @Test
    void theStoreServesWhereTheDirectoryForTemporaryFilesDoesNot() throws Exception {
        assertThat(run(directory.resolve("missing"), store)).isEqualTo("loaded");
        assertThat(store).isEmptyDirectory();
    }

    @Test
    void aRefusalNamesThePlacesAndTheWayOut() throws Exception {
        Path other = directory.resolve("other");
        assertThat(run(directory.resolve("missing"), other)).contains(directory.resolve("missing").toString(),
                other.toString(), "noexec", "ROCKSDB_SHAREDLIB_DIR");
    }

    private String run(Path temporaryFiles, Path beside) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED", "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporaryFiles, "-cp", System.getProperty("java.class.path"),
                Killed.class.getName(), beside.toString());
        builder.environment().remove("ROCKSDB_SHAREDLIB_DIR");
        Process process = builder.redirectOutput(output.toFile()).start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return Files.readString(output).strip();
    }
}

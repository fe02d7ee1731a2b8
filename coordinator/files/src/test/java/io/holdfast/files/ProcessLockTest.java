package io.holdfast.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessLockTest {

    private static final int TAKEN = 7;

    @TempDir
    Path directory;

    /** The process of {@link #isFreeForOthers}: ends with {@link #TAKEN} if somebody has the lock on the file. */
    static final class Other {
        private Other() {
        }

        public static void main(String[] arguments) throws IOException {
            try (FileChannel channel = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE)) {
                System.exit(channel.tryLock() == null ? TAKEN : 0);
            }
        }
    }

    @Test
    void aRefusedSecondAttemptLeavesTheFirstLock() throws Exception {
        Path file = directory.resolve("lock");
        ProcessLock lock = ProcessLock.take(file);
        for (Path same : new Path[]{file, directory.resolve(".").resolve("lock")}) {
            assertThatThrownBy(() -> ProcessLock.take(same)).isInstanceOfSatisfying(InUseException.class,
                    e -> assertThat(e.owner()).isEqualTo("this process"));
            assertThatThrownBy(() -> ProcessLock.takeToRead(same)).isInstanceOf(InUseException.class);
        }
        assertThat(isFreeForOthers(file)).isFalse();

        lock.close();
        lock.close();

        assertThat(isFreeForOthers(file)).isTrue();
        ProcessLock.take(file).close();
    }

    @Test
    void readersShareTheLockAndKeepWritersOutUntilTheLastHasGone() throws Exception {
        Path file = Files.createFile(directory.resolve("lock"));
        ProcessLock first = ProcessLock.takeToRead(file);
        ProcessLock second = ProcessLock.takeToRead(file);
        first.close();
        assertThatThrownBy(() -> ProcessLock.take(file)).isInstanceOf(InUseException.class);
        assertThat(isFreeForOthers(file)).isFalse();
        second.close();
        ProcessLock.take(file).close();
    }

    @Test
    void whoeverReadsCreatesNoFile() throws IOException {
        ProcessLock.takeToRead(directory.resolve("lock")).close();
        assertThat(directory).isEmptyDirectory();
    }

    private static boolean isFreeForOthers(Path file) throws IOException, InterruptedException {
        Process other = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Other.class.getName(),
                file.toString()).inheritIO().start();
        assertThat(other.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(other.exitValue()).isIn(0, TAKEN);
        return other.exitValue() == 0;
    }
}

package io.holdfast.node.seata;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyGuardTest {

    @Test
    void copyIsRefusedUntilItsMarkerIsDeleted(@TempDir Path original, @TempDir Path copy) throws IOException {
        CopyGuard.requireOriginal(original);
        Path copied;
        try (Stream<Path> files = Files.list(original)) {
            Path marker = files.findFirst().orElseThrow();
            copied = Files.copy(marker, copy.resolve(original.relativize(marker)), StandardCopyOption.COPY_ATTRIBUTES);
        }

        assertThatThrownBy(() -> CopyGuard.requireOriginal(copy)).hasMessageContaining("delete " + copied);

        Files.delete(copied);
        assertThatCode(() -> CopyGuard.requireOriginal(copy)).doesNotThrowAnyException();
    }

    @Test
    void renamedDirectoryIsAccepted(@TempDir Path parent) throws IOException {
        Path data = Files.createDirectory(parent.resolve("data"));
        CopyGuard.requireOriginal(data);
        Path renamed = Files.move(data, parent.resolve("renamed"));

        assertThatCode(() -> CopyGuard.requireOriginal(renamed)).doesNotThrowAnyException();
    }
}

package io.holdfast.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnerOnlyTest {

    @TempDir
    Path directory;

    @Test
    void whatIsCreatedIsTheOwnersAlone() throws IOException, InterruptedException {
        OwnerOnly.fromNowOn();
        DurableFiles.createDirectories(directory.resolve("a/b"));
        DurableFiles.replace(directory.resolve("a/b/file"), new byte[1]);
        new ProcessBuilder("touch", directory.resolve("a/child").toString()).start().waitFor();
        assertThat(mode("a")).isEqualTo("rwx------");
        assertThat(mode("a/b")).isEqualTo("rwx------");
        assertThat(mode("a/b/file")).isEqualTo("rw-------");
        assertThat(mode("a/child")).isEqualTo("rw-------");
    }

    @Test
    void aDirectoryThatOthersCanReadIsSaid() throws IOException {
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));
        assertThat(OwnerOnly.warningAbout(data)).hasValueSatisfying(
                text -> assertThat(text).contains(data.toString(), "rwxr-x---", "chmod"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        assertThat(OwnerOnly.warningAbout(data)).isEmpty();
    }

    private String mode(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name)));
    }
}

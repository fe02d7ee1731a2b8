package io.holdfast.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {

    @TempDir
    Path directory;

    @Test
    void aFileIsReplacedAsAWholeAndNothingIsLeftBesideIt() throws IOException {
        Path file = directory.resolve("vote");
        Files.writeString(directory.resolve("vote" + DurableFiles.NEXT), "the rest of a longer one that a crash left");
        DurableFiles.replace(file, bytes("one"));
        DurableFiles.replace(file, bytes("2"));
        assertThat(file).hasContent("2");
        assertThat(directory.toFile().list()).containsExactly("vote");
    }

    @Test
    void aNewFileReplacesNone() throws IOException {
        Path file = directory.resolve("BACKUP");
        DurableFiles.create(file, bytes("one"));
        assertThatThrownBy(() -> DurableFiles.create(file, bytes("two")))
                .isInstanceOf(FileAlreadyExistsException.class);
        assertThat(file).hasContent("one");
    }

    @Test
    void aTreeIsCreatedMovedAndDeleted() throws IOException {
        Path tree = directory.resolve("a");
        DurableFiles.createDirectories(tree.resolve("b/c"));
        DurableFiles.create(tree.resolve("b/c/file"), bytes("x"));
        DurableFiles.syncDirectories(tree);
        DurableFiles.move(tree, directory.resolve("moved"));
        assertThat(directory.resolve("moved/b/c/file")).hasContent("x");
        DurableFiles.deleteAll(directory.resolve("moved"));
        DurableFiles.deleteAll(directory.resolve("moved"));
        assertThat(directory).isEmptyDirectory();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}

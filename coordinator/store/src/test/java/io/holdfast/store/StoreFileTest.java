package io.holdfast.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.engine.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes of the file are for ever, whatever language the machine speaks. */
class StoreFileTest {

    private static final long ID = 0x00c0ffee12345678L;

    @TempDir
    Path directory;

    @Test
    void bytesAreTheSameInEveryLanguage() throws IOException {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.of("fa", "IR"));
            new StoreFile(ID, 42).write(directory);
        } finally {
            Locale.setDefault(before);
        }
        assertThat(text()).isEqualTo("holdfast-store format=1 id=00c0ffee12345678 cut=42 crc32c=a5e5507a\n");
    }

    /** What was written with the digits of another script has a question mark for each. */
    @Test
    void aFileWithoutDigitsIsReadAsTheLeastThatItCanSay() throws IOException, StorageException {
        assertThat(read("format=? id=00c0ffee12345678 cut=??? crc32c=34117b04")).isEqualTo(new StoreFile(ID, 100));
        assertThat(read("format=? id=00c0ffee12345678 cut=? crc32c=78542e3d")).isEqualTo(new StoreFile(ID, 0));
        assertThat(read("format=? id=00c0ffee12345678 cut=-? crc32c=abbeb6e7"))
                .isEqualTo(new StoreFile(ID, StoreFile.CREATING));
        assertThatThrownBy(() -> read("format=? id=00c0ffee12345679 cut=? crc32c=78542e3d"))
                .isInstanceOf(StorageException.class).hasMessageContaining("STORE");
    }

    private StoreFile read(String line) throws IOException, StorageException {
        Files.writeString(directory.resolve(StoreFile.NAME), "holdfast-store " + line + "\n");
        return StoreFile.read(directory, new StoreErrors(directory));
    }

    private String text() throws IOException {
        return Files.readString(directory.resolve(StoreFile.NAME), StandardCharsets.ISO_8859_1);
    }
}

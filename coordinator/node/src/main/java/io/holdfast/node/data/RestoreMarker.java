package io.holdfast.node.data;

import io.holdfast.files.DurableFiles;
import io.holdfast.runtime.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An empty file that records the restore of a single server. The new log records it too, but an operator may replace that with the old one. */
public record RestoreMarker(DataDirectory data) {

    /** Durable on return. */
    public void create() throws IOException {
        DurableFiles.create(file(), new byte[0]);
    }

    /** Also true if the file cannot be checked. */
    public boolean mayExist() {
        return !Files.notExists(file());
    }

    /** Durable on return. */
    public void delete() throws IOException {
        Files.deleteIfExists(file());
        DurableFiles.syncDirectory(data.root());
    }

    private Path file() {
        return data.root().resolve("restored-from-backup");
    }
}

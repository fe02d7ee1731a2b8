package io.holdfast.node.data;

import io.holdfast.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** The paths at which servers have had a store, one file each. They are kept outside the data directory, so that they outlast its disk. */
public record KnownStores(Path directory) {

    /** Names the user's state directory. A program that starts temporary servers sets it to a directory that it deletes with them. */
    public static final String VARIABLE = "XDG_STATE_HOME";

    /** Follows the XDG Base Directory Specification, which ignores a relative path. */
    static KnownStores ofThisUser() {
        Path state = Path.of(System.getenv().getOrDefault(VARIABLE, ""));
        Path home = Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));
        return new KnownStores((state.isAbsolute() ? state : home.resolve(".local/state")).resolve("holdfast/stores"));
    }

    /** @param data absolute, with its symbolic links, whose targets can be missing */
    boolean contains(Path data) {
        return Files.exists(file(data));
    }

    /** Durable on return. */
    void add(Path data) throws IOException {
        if (!directory.isAbsolute()) {
            throw new IOException("this user has no home directory");
        }
        if (!contains(data)) {
            DurableFiles.createDirectories(directory);
            DurableFiles.replace(file(data), (data + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private Path file(Path data) {
        return directory.resolve(UUID.nameUUIDFromBytes(data.toString().getBytes(StandardCharsets.UTF_8)).toString());
    }
}

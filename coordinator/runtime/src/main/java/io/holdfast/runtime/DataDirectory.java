package io.holdfast.runtime;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The layout of a server's data directory. */
public record DataDirectory(Path root) {

    /** The default of the commands, which is that of the server. */
    public static final String DEFAULT = "./data";

    /** The last valid settings. */
    public static final String SETTINGS_COPY = "settings.last-good.yaml";
    /** The owners of reserved branches. */
    public static final String RESERVATIONS = "settings.reservations.json";
    /** The console sessions that have signed out. */
    public static final String SIGN_OUTS = "sign-outs.json";
    /** The directory of the stored audit records, which a backup includes. A running server appends to its files and deletes old ones. */
    public static final String AUDIT = "audit";
    /** The state outside the log and the store, which a backup includes. Each file is optional, and is replaced atomically. */
    public static final List<String> STATE_FILES = List.of(SETTINGS_COPY, RESERVATIONS, SIGN_OUTS);

    /** The directory of the log. */
    public Path log() {
        return root.resolve("log");
    }

    /** The directory of the store. */
    public Path store() {
        return root.resolve("store");
    }

    /** @throws StorageException if no server has ever written a log here */
    public void requireLog() throws StorageException {
        require(log());
    }

    /** @throws StorageException if no server has ever worked here */
    public void requireLogAndStore() throws StorageException {
        require(log());
        require(store());
    }

    /** @throws StorageException if no server has ever worked here, and nothing was restored */
    public void requireStore() throws StorageException {
        require(store());
    }

    private void require(Path part) throws StorageException {
        if (!Files.isDirectory(part)) {
            throw new StorageException(Kind.FAILED, "directory " + part.toAbsolutePath().normalize()
                    + " does not exist: specify the server's data directory with --data");
        }
    }
}

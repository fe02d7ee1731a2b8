package io.holdfast.store;

import io.holdfast.engine.StorageException;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Finds the damaged file where RocksDB names none or the wrong one (guarantee G9). */
final class DatabaseFiles {

    private static final String TABLE = ".sst";

    private DatabaseFiles() {
    }

    /**
     * Describes the database for messages, with the two files that define it: if their content is wrong, RocksDB blames
     * others.
     *
     * @throws StorageException if one of them is missing, or the first has an invalid content
     */
    static String described(Path directory, StoreErrors errors) throws StorageException {
        Path current = directory.resolve("CURRENT");
        String name;
        try {
            name = Files.readString(current, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            throw errors.damaged("the file " + current + " is missing");
        } catch (IOException e) {
            throw errors.failed("read " + current, e);
        }
        if (!name.matches("MANIFEST-\\d{6,20}\n")) {
            throw errors.damaged(current + " is not a valid RocksDB file");
        }
        Path manifest = directory.resolve(name.strip());
        if (!Files.exists(manifest)) {
            throw errors.damaged(current + " refers to " + manifest + ", which is missing");
        }
        return "the database described by " + current + " and " + manifest;
    }

    /** Tables that cannot be opened, for a message that names none; empty if there are none. */
    static String unreadableTables(Path directory, RocksDBException cause) {
        File[] files = directory.toFile().listFiles((folder, name) -> name.endsWith(TABLE));
        if (files == null || String.valueOf(cause.getMessage()).contains(TABLE)) {
            return "";
        }
        StringBuilder unreadable = new StringBuilder();
        try (Options options = new Options()) {
            for (File file : files) {
                try (SstFileReader table = new SstFileReader(options)) {
                    table.open(file.toString());
                } catch (RocksDBException e) {
                    unreadable.append(" (").append(file).append(" cannot be read)");
                }
            }
        }
        return unreadable.toString();
    }
}

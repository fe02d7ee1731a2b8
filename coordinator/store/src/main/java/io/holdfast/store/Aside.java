package io.holdfast.store;

import io.holdfast.engine.StorageException;
import io.holdfast.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;

/**
 * A copy of the store as of one snapshot: a directory inside its own that looks like a store that was stopped there.
 * The copy never changes. Its tables are hard links, so it costs neither time nor space until the store deletes its
 * own.
 */
final class Aside {

    private static final String NAME = "aside";

    private Aside() {
    }

    static Path in(Path directory) {
        return directory.resolve(NAME);
    }

    /** Called between a flush and the next write, so there is nothing to flush. */
    static Path make(Database db, StoreFile file, Path directory, StoreErrors errors) throws StorageException {
        Path aside = in(directory);
        try {
            delete(directory);
            Files.createDirectory(aside);
            try (Checkpoint checkpoint = Checkpoint.create(db.db())) {
                checkpoint.createCheckpoint(aside.resolve(RocksStore.DATABASE).toString());
            }
            file.write(aside);
            return aside;
        } catch (RocksDBException e) {
            throw errors.of("create a snapshot checkpoint", e);
        } catch (IOException e) {
            throw errors.failed("create a snapshot checkpoint", e);
        }
    }

    /** Deletes the copy, if there is one. */
    static void delete(Path directory) throws IOException {
        DurableFiles.deleteAll(in(directory));
    }
}

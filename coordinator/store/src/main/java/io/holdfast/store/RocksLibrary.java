package io.holdfast.store;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads the native library of RocksDB. RocksDB unpacks it into the directory for temporary files and deletes it at the
 * end of the process, which a killed process never does. This class deletes it as soon as it is loaded: Linux keeps
 * files that are in use.
 */
final class RocksLibrary {

    /** RocksDB's own variable for the directory to unpack into. */
    private static final String DIRECTORY_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    private static boolean loaded;

    private RocksLibrary() {
    }

    /**
     * Has to be called before any other class of RocksDB is used.
     *
     * @param store directory to unpack into if the one for temporary files does not allow programs
     */
    static void load(Path store) throws StorageException {
        String chosen = System.getenv(DIRECTORY_VARIABLE);
        load(List.of(Path.of(chosen == null || chosen.isEmpty() ? System.getProperty("java.io.tmpdir") : chosen),
                store.normalize()));
    }

    private static synchronized void load(List<Path> places) throws StorageException {
        if (loaded) {
            return;
        }
        List<String> refusals = new ArrayList<>();
        for (Path place : places) {
            try {
                unpackAndLoad(place);
                // Finds the library loaded, and does the rest.
                RocksDB.loadLibrary();
                loaded = true;
                return;
            } catch (IOException | UnsatisfiedLinkError e) {
                refusals.add(place + ": " + e.getMessage());
            }
        }
        throw new StorageException(Kind.FAILED, "the RocksDB native library cannot be loaded ("
                + String.join("; ", refusals)
                + "). It requires a directory with 20 MB of free space that is not mounted noexec: specify one in the"
                + " environment variable " + DIRECTORY_VARIABLE);
    }

    private static void unpackAndLoad(Path place) throws IOException {
        // No other user can write there, so the loaded file is the unpacked one.
        Path own = Files.createTempDirectory(place, "holdfast-rocksdb-");
        try {
            NativeLibraryLoader.getInstance().loadLibrary(own.toString());
        } finally {
            DurableFiles.deleteAll(own);
        }
    }
}

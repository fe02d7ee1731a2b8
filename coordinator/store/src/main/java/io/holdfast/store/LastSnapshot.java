package io.holdfast.store;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.core.Snapshot;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.codec.StoredDecoder;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Identity and progress of a database. */
final class LastSnapshot {

    private LastSnapshot() {
    }

    /**
     * The header of the last snapshot; null if there was none.
     *
     * @param file the file beside the database
     * @throws StorageException if the database is another one, or is behind the snapshot that the file names
     */
    static Snapshot.@Nullable Header of(Database db, StoreFile file, Path directory, StoreErrors errors)
            throws StorageException {
        Sealed sealed = new Sealed();
        byte[] id = db.get(Family.META, Keys.STORE_ID);
        if (!Arrays.equals(id, sealed.sealed(Keys.STORE_ID, Keys.ordinal(file.storeId())))) {
            throw errors.damaged(db.described() + " does not belong to the store identified by "
                    + directory.resolve(StoreFile.NAME));
        }
        Snapshot.Header last = read(db, sealed, errors);
        long reached = last == null ? 0 : last.sequence();
        if (reached < file.snapshot()) {
            throw errors.damaged(db.described() + " is at snapshot " + reached + ", but "
                    + directory.resolve(StoreFile.NAME) + " records that it had reached " + file.snapshot());
        }
        return last;
    }

    private static Snapshot.@Nullable Header read(Database db, Sealed sealed, StoreErrors errors)
            throws StorageException {
        byte[] value = db.get(Family.META, Keys.SNAPSHOT);
        if (value == null) {
            return null;
        }
        if (!sealed.isWhole(Keys.SNAPSHOT, value, value.length)) {
            throw errors.damaged("the snapshot header has an invalid checksum");
        }
        try {
            return new StoredDecoder().header(value, Sealed.CRC_BYTES, value.length - Sealed.CRC_BYTES);
        } catch (InvalidProtocolBufferException | IllegalStateException e) {
            throw errors.damaged("the snapshot header", e);
        }
    }

    /** The position in the order of finishing from which on the core of a snapshot keeps transactions. */
    static long keptFrom(Snapshot.Header header) {
        return header.finishedOrdinals() - header.finishedKept();
    }
}

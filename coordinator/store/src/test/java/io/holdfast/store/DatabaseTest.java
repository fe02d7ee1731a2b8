package io.holdfast.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.engine.StorageException;
import java.nio.file.Path;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.LevelMetaData;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.TickerType;

/** What the settings of RocksDB are there for. */
class DatabaseTest {

    private static final long SEED = 5;
    /** Their filter is larger than the smallest cache. */
    private static final int GIDS = 600_000;
    private static final int LOOK_UPS = 2_000;
    private static final StoreOptions SMALL_CACHE = new StoreOptions(1 << 20, 64 << 20, 14, 4 << 10);

    @TempDir
    Path directory;

    private final BatchBuffer batch = new BatchBuffer();

    /** A begin with an id of the client's own waits for it. */
    @Test
    @Tag("extended")
    void aLookUpReadsNoWholeFilterHoweverSmallTheCacheIs() throws StorageException, RocksDBException {
        try (Database db = Database.create(directory.resolve("db"), SMALL_CACHE, new StoreErrors(directory))) {
            Random random = new Random(SEED);
            for (int i = 0; i < GIDS; i++) {
                batch.put(db.id(Family.GIDS), gid(random), new byte[Archive.PLACE_BYTES], Archive.PLACE_BYTES);
                // Two files that overlap: one alone would be moved down with what is held of it.
                if (i % (GIDS / 2) == GIDS / 2 - 1) {
                    db.write(batch);
                    db.flush();
                }
            }
            db.db().compactRange(db.handle(Family.GIDS));
            db.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext ofThisThread = db.db().getPerfContext();
            ofThisThread.reset();
            for (int i = 0; i < LOOK_UPS; i++) {
                assertThat(db.get(Family.GIDS, gid(random))).isNull();
            }
            assertThat(ofThisThread.getBlockReadByte() / LOOK_UPS).as("bytes read for each look-up").isLessThan(10_000);
        }
    }

    /** RocksDB moves a file down as it is only if it is compressed as it would be there. */
    @Test
    void filesOfTheArchiveAreWrittenOnce() throws StorageException, RocksDBException {
        try (Database db = Database.create(directory.resolve("db"), SMALL_CACHE, new StoreErrors(directory))) {
            byte[] chunk = new byte[10_000];
            for (int file = 0; file < 8; file++) {
                for (int i = 0; i < 20; i++) {
                    batch.put(db.id(Family.CONFIRMED), Keys.ordinal(file * 20L + i), chunk, chunk.length);
                }
                db.write(batch);
                db.flush();
            }
            db.db().compactRange(db.handle(Family.CONFIRMED));
            assertThat(db.statistics().getTickerCount(TickerType.COMPACT_WRITE_BYTES)).isZero();
            assertThat(db.db().getColumnFamilyMetaData(db.handle(Family.CONFIRMED)).levels().stream()
                    .filter(level -> level.level() > 0).map(LevelMetaData::files)
                    .flatMap(files -> files.stream().map(SstFileMetaData::fileName))).isNotEmpty();
        }
    }

    private static byte[] gid(Random random) {
        return Keys.gid(new UUID(random.nextLong(), random.nextLong()).toString());
    }
}

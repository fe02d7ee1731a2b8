package io.holdfast.store;

import com.sun.management.UnixOperatingSystemMXBean;
import io.holdfast.engine.StorageException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One open RocksDB with its families and settings; converts its errors.
 * <p>
 * Reads may come from any thread, writes from one. Nothing may be called during or after {@link #close}: RocksDB would
 * crash the process.
 */
final class Database implements AutoCloseable {

    /** Tables held open; RocksDB opens others when needed. At most an eighth of the process's file descriptors. */
    private static final int MAX_OPEN_FILES = ManagementFactory
            .getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? (int) Math.min(1_000, unix.getMaxFileDescriptorCount() / 8)
                    : 1_000;
    private static final int BACKGROUND_JOBS = 2;
    private static final int INFO_LOGS = 4;
    private static final long INFO_LOG_BYTES = 4L << 20;
    private static final int TABLE_FORMAT = 6;
    private static final long ARCHIVE_BLOCK_BYTES = 32L << 10;
    /** A snapshot waits for the compression; higher levels take longer and save nothing here. */
    private static final int ARCHIVE_ZSTD_LEVEL = 1;
    private static final long BLOCK_BYTES = 16L << 10;
    private static final long GIDS_BLOCK_BYTES = 4L << 10;
    /**
     * The cache keeps no block that is larger than a shard, and the index of a table can have a megabyte. By default,
     * RocksDB makes 64 shards of half a megabyte.
     */
    private static final int CACHE_SHARD_BITS = 2;
    private static final long READ_AHEAD_BYTES = 2L << 20;
    /** The maximum of RocksDB: a buffer of this size is flushed only on demand. */
    private static final long UNBOUNDED_BYTES = 64L << 30;

    private enum Mode {
        CREATE, OPEN, READ
    }

    private final Path directory;
    private final String described;
    private final StoreErrors errors;
    /** Native objects that RocksDB needs while it is open, in the order of creation. */
    private final Deque<AutoCloseable> natives = new ArrayDeque<>();
    private final Map<Family, ColumnFamilyHandle> handles = new EnumMap<>(Family.class);
    private final int[] familyIds = new int[Family.values().length];
    private final Statistics statistics;
    private final WriteOptions writeOptions;
    private final ReadOptions readOptions;
    private final ReadOptions scanOptions;
    private final RocksDB db;
    /** Null until a read has failed without naming its table. */
    private volatile @Nullable String unreadableTables;

    private Database(Path directory, String described, StoreOptions options, StoreErrors errors, Mode mode)
            throws RocksDBException {
        this.directory = directory;
        this.described = described;
        this.errors = errors;
        statistics = keep(new Statistics());
        statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
        writeOptions = keep(new WriteOptions()).setDisableWAL(true).setMemtableInsertHintPerBatch(true);
        readOptions = keep(new ReadOptions());
        scanOptions = keep(new ReadOptions()).setFillCache(false).setReadaheadSize(READ_AHEAD_BYTES);
        Cache cache = keep(new LRUCache(options.blockCacheBytes() / 2, CACHE_SHARD_BITS));
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (Family family : Family.values()) {
            descriptors
                    .add(new ColumnFamilyDescriptor(family.storedNameBytes(), familyOptions(family, options, cache)));
        }
        List<ColumnFamilyHandle> opened = new ArrayList<>();
        try {
            db = mode == Mode.READ
                    ? RocksDB.openReadOnly(databaseOptions(mode, options), directory.toString(), descriptors, opened)
                    : RocksDB.open(databaseOptions(mode, options), directory.toString(), descriptors, opened);
        } catch (RocksDBException e) {
            closeNatives();
            throw e;
        }
        for (Family family : Family.values()) {
            ColumnFamilyHandle handle = opened.get(family.ordinal());
            handles.put(family, handle);
            familyIds[family.ordinal()] = handle.getID();
        }
    }

    /** Creates a database in an empty or missing directory. */
    static Database create(Path directory, StoreOptions options, StoreErrors errors) throws StorageException {
        RocksLibrary.load(directory.resolveSibling("."));
        try {
            return new Database(directory, "the database in " + directory, options, errors, Mode.CREATE);
        } catch (RocksDBException e) {
            throw errors.of("create the database", e);
        }
    }

    /** Opens an existing database. */
    static Database open(Path directory, StoreOptions options, StoreErrors errors) throws StorageException {
        return open(directory, options, errors, Mode.OPEN);
    }

    /** Opens an existing database for reading, without changing a byte of the directory. */
    static Database openToRead(Path directory, StoreOptions options, StoreErrors errors) throws StorageException {
        return open(directory, options, errors, Mode.READ);
    }

    private static Database open(Path directory, StoreOptions options, StoreErrors errors, Mode mode)
            throws StorageException {
        RocksLibrary.load(directory.resolveSibling("."));
        // Before RocksDB writes a new manifest.
        String name = DatabaseFiles.described(directory, errors);
        try {
            checkFamilies(directory, name, errors);
            return new Database(directory, name, options, errors, mode);
        } catch (RocksDBException e) {
            throw errors.of("open " + name + DatabaseFiles.unreadableTables(directory, e), e);
        }
    }

    private static void checkFamilies(Path directory, String name, StoreErrors errors)
            throws RocksDBException, StorageException {
        Set<String> expected = new TreeSet<>();
        for (Family family : Family.values()) {
            expected.add(family.storedName());
        }
        try (Options options = new Options()) {
            Set<String> found = RocksDB.listColumnFamilies(options, directory.toString()).stream()
                    .map(family -> new String(family, StandardCharsets.UTF_8))
                    .collect(Collectors.toCollection(TreeSet::new));
            if (!found.equals(expected)) {
                throw errors.damaged(name + " has the column families " + found + ", expected " + expected);
            }
        }
    }

    private DBOptions databaseOptions(Mode mode, StoreOptions options) {
        boolean create = mode == Mode.CREATE;
        return keep(new DBOptions()).setCreateIfMissing(create).setCreateMissingColumnFamilies(create)
                .setAtomicFlush(true).setAvoidFlushDuringShutdown(true).setParanoidChecks(true)
                // One thread writes, so keys in order find their place without a search.
                .setAllowConcurrentMemtableWrite(false).setEnableWriteThreadAdaptiveYield(false)
                .setMaxOpenFiles(MAX_OPEN_FILES).setMaxBackgroundJobs(BACKGROUND_JOBS).setKeepLogFileNum(INFO_LOGS)
                .setMaxManifestFileSize(options.manifestBytes()).setMaxLogFileSize(INFO_LOG_BYTES)
                .setStatsDumpPeriodSec(0).setStatsPersistPeriodSec(0)
                .setStatistics(statistics);
    }

    private ColumnFamilyOptions familyOptions(Family family, StoreOptions options, Cache cache) {
        ColumnFamilyOptions to = switch (family) {
            case GIDS -> gidsOptions(options);
            // The same at all levels: otherwise RocksDB rewrites each file when it moves down.
            case CONFIRMED, CANCELLED, SETTLED_BY_HAND ->
                new ColumnFamilyOptions().setCompressionType(CompressionType.ZSTD_COMPRESSION)
                        .setCompressionOptions(keep(new CompressionOptions().setLevel(ARCHIVE_ZSTD_LEVEL)))
                        .setTableFormatConfig(tables(cache).setBlockSize(ARCHIVE_BLOCK_BYTES));
            case META, LIVE, BODIES ->
                new ColumnFamilyOptions().setCompressionType(CompressionType.LZ4_COMPRESSION)
                        .setBottommostCompressionType(CompressionType.ZSTD_COMPRESSION)
                        .setTableFormatConfig(tables(cache).setBlockSize(BLOCK_BYTES));
        };
        return keep(to).setWriteBufferSize(family.isOfSnapshots() ? UNBOUNDED_BYTES : options.writeBufferBytes());
    }

    private static BlockBasedTableConfig tables(Cache cache) {
        return new BlockBasedTableConfig().setFormatVersion(TABLE_FORMAT).setChecksumType(ChecksumType.kXXH3)
                .setBlockCache(cache).setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true).setPinL0FilterAndIndexBlocksInCache(true);
    }

    /**
     * Every begin with a client's own id searches here, mostly for a missing id, so the filters determine its speed.
     * They are split into parts of a few kilobytes, of which the cache keeps as many as fit. A filter in one piece, a
     * megabyte, would be read again and again as soon as the cache is too small for all.
     * <p>
     * The settings are text, because the Java API has no other way to name the filter: Bloom at level 0, which is
     * written and merged often, and Ribbon below, which needs a third less space for the same share of false positives,
     * but more work to build. The text cannot name the cache of the other families, so this one has its own. One thread
     * reads it, so it needs no shards.
     */
    private static ColumnFamilyOptions gidsOptions(StoreOptions options) {
        Properties text = new Properties();
        text.setProperty("block_based_table_factory", "{filter_policy=ribbonfilter:" + options.filterBitsPerGid()
                + ":1;whole_key_filtering=true;format_version=" + TABLE_FORMAT + ";checksum=kXXH3;block_size="
                + GIDS_BLOCK_BYTES + ";block_cache={capacity=" + options.blockCacheBytes() / 2 + ";num_shard_bits=0}"
                + ";partition_filters=true;index_type=kTwoLevelIndexSearch;metadata_block_size=" + GIDS_BLOCK_BYTES
                + ";cache_index_and_filter_blocks=true;cache_index_and_filter_blocks_with_high_priority=true"
                + ";pin_l0_filter_and_index_blocks_in_cache=true;pin_top_level_index_and_filter=true}");
        // Also for the rows in memory: a search for a missing id there takes longer than in the files.
        text.setProperty("memtable_whole_key_filtering", "true");
        text.setProperty("memtable_prefix_bloom_size_ratio", "0.03");
        ColumnFamilyOptions to = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(text);
        if (to == null) {
            throw new IllegalStateException("RocksDB rejects the settings " + text);
        }
        return to.setCompressionType(CompressionType.NO_COMPRESSION);
    }

    private <T extends AutoCloseable> T keep(T object) {
        natives.push(object);
        return object;
    }

    /** For messages: names the files that described the database when it was opened. */
    String described() {
        return described;
    }

    /** The number of a family in a {@link BatchBuffer}. */
    int id(Family family) {
        return familyIds[family.ordinal()];
    }

    byte @Nullable [] get(Family family, byte[] key) throws StorageException {
        try {
            return db.get(handle(family), readOptions, key);
        } catch (RocksDBException e) {
            throw unreadable(family, e);
        }
    }

    /** Tables are opened when needed, and then RocksDB does not always name the one that failed. */
    private StorageException unreadable(Family family, RocksDBException cause) {
        String tables = unreadableTables;
        if (tables == null) {
            tables = DatabaseFiles.unreadableTables(directory, cause);
            if (!tables.isEmpty()) {
                // This has read every table, so once is enough.
                unreadableTables = tables;
            }
        }
        return errors.of("read " + family.storedName() + tables, cause);
    }

    /**
     * Iterates over all rows in the order of keys, without the cache. The caller closes it, and calls {@link #check} at
     * the end.
     */
    RocksIterator iterator(Family family) {
        return db.newIterator(handle(family), scanOptions);
    }

    /** An invalid iterator is at the end, or has failed: throws if it has failed. */
    void check(RocksIterator iterator, Family family) throws StorageException {
        try {
            iterator.status();
        } catch (RocksDBException e) {
            throw unreadable(family, e);
        }
    }

    /** Writes the batch to memory and empties it; {@link #flush} makes it durable. */
    void write(BatchBuffer buffer) throws StorageException {
        try (WriteBatch batch = buffer.take()) {
            db.write(writeOptions, batch);
        } catch (RocksDBException e) {
            throw errors.of("write", e);
        }
    }

    /** Deletes all keys from {@code from} on. */
    void deleteFrom(Family family, byte[] from) throws StorageException {
        byte[] last;
        try (RocksIterator iterator = iterator(family)) {
            iterator.seekToLast();
            check(iterator, family);
            if (!iterator.isValid()) {
                return;
            }
            last = iterator.key();
        }
        if (Arrays.compareUnsigned(last, from) < 0) {
            return;
        }
        try {
            db.deleteRange(handle(family), writeOptions, from, last);
            db.delete(handle(family), writeOptions, last);
        } catch (RocksDBException e) {
            throw errors.of("delete from " + family.storedName(), e);
        }
    }

    /** Makes everything written so far durable, in all families or in none. */
    void flush() throws StorageException {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            db.flush(options, List.copyOf(handles.values()));
        } catch (RocksDBException e) {
            throw errors.of("flush", e);
        }
    }

    /** Deletes the files that contain only keys from {@code from} to before {@code to}. */
    void dropFiles(Family family, byte[] from, byte[] to) throws StorageException {
        try {
            db.deleteFilesInRanges(handle(family), List.of(from, to), false);
        } catch (RocksDBException e) {
            throw errors.of("drop files of " + family.storedName(), e);
        }
    }

    RocksDB db() {
        return db;
    }

    ColumnFamilyHandle handle(Family family) {
        return Objects.requireNonNull(handles.get(family));
    }

    Statistics statistics() {
        return statistics;
    }

    @Override
    public void close() {
        db.cancelAllBackgroundWork(true);
        handles.values().forEach(ColumnFamilyHandle::close);
        db.close();
        closeNatives();
    }

    private void closeNatives() {
        while (!natives.isEmpty()) {
            try {
                natives.pop().close();
            } catch (Exception e) {
                throw new IllegalStateException("native objects close without exceptions", e);
            }
        }
    }
}

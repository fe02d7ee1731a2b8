package io.holdfast.store;

import io.holdfast.engine.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** The tables of a database as files: reads every block and verifies its checksum. */
final class TableFiles {

    private static final String SUFFIX = ".sst";

    private final Path database;
    private final Findings findings;
    private final StoreErrors errors;

    TableFiles(Path database, Findings findings, StoreErrors errors) {
        this.database = database;
        this.findings = findings;
        this.errors = errors;
    }

    void check() throws StorageException {
        RocksLibrary.load(database.resolveSibling("."));
        long bytes = 0;
        long files = 0;
        for (Path file : files()) {
            try {
                checkOne(file);
            } catch (RocksDBException e) {
                // The message names the file, and the offset if one block is damaged.
                findings.damaged("table " + file + ": " + e.getMessage());
            }
            try {
                bytes += Files.size(file);
            } catch (IOException e) {
                throw errors.failed("read " + file, e);
            }
            findings.looking("tables", ++files);
        }
        findings.looked("tables (" + bytes + " bytes)", files);
    }

    private List<Path> files() throws StorageException {
        try (Stream<Path> files = Files.list(database)) {
            return files.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList();
        } catch (IOException e) {
            throw errors.failed("list " + database, e);
        }
    }

    /**
     * {@code verifyChecksum} skips the partitions of a filter. RocksDB reads and verifies them when it opens a table, but only if the
     * options name a filter. Any built-in one reads both Bloom and Ribbon filters.
     */
    private static void checkOne(Path file) throws RocksDBException {
        try (BloomFilter filter = new BloomFilter();
                Options options = new Options()
                        .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter));
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        }
    }
}

package io.holdfast.store;

import io.holdfast.api.State;
import io.holdfast.core.Branch;
import io.holdfast.core.Core;
import io.holdfast.core.Finished;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Outcome.StoredPayload;
import io.holdfast.core.Payload;
import io.holdfast.core.Snapshot;
import io.holdfast.core.Transaction;
import io.holdfast.core.Unfinished;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.Store;
import io.holdfast.engine.codec.StoredEncoder;
import io.holdfast.files.DurableFiles;
import io.holdfast.files.ProcessLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The store on RocksDB. It does not use RocksDB's log, because Holdfast has its own. See {@code docs/internals/adr/0005}.
 * <p>
 * For platform threads only: a call into RocksDB pins the carrier of a virtual thread. One thread owns the store;
 * {@link #body} and {@link #figures} are thread-safe.
 * <p>
 * The directory contains {@code LOCK}; {@code STORE}, which describes the rest; and the database in {@code rocksdb}. A
 * directory with other files but without {@code STORE} is damaged, and so is a database that is behind the snapshot in
 * {@code STORE}. Neither is ever mistaken for a new store.
 */
public final class RocksStore implements Store {

    /** A file with this name in the directory prevents opening the store: a restore has begun and not ended. */
    public static final String RESTORING = "RESTORING";

    static final String DATABASE = "rocksdb";
    /**
     * Approximate size of the parts in which a snapshot goes to RocksDB, so that it is not in memory two or three
     * times.
     */
    private static final int PART_BYTES = 1 << 20;

    private final Path directory;
    private final StoreOptions options;
    private final StoreErrors errors;
    private final Sealed sealed = new Sealed();
    private final BatchBuffer batch = new BatchBuffer();
    /** Readers on other threads hold the read lock, {@link #close} holds the write lock. */
    private final ReadWriteLock closing = new ReentrantReadWriteLock();

    private @Nullable ProcessLock lock;
    private volatile @Nullable Database db;
    private @Nullable Archive archive;
    private Snapshot.@Nullable Header lastSnapshot;
    private long storeId;
    private boolean failed;
    private boolean closed;

    /** Does not touch the directory before {@link #recover}. */
    public RocksStore(Path directory, StoreOptions options) {
        this.directory = directory;
        this.options = options;
        errors = new StoreErrors(directory);
    }

    @Override
    public Core recover() throws StorageException {
        if (lock != null || closed) {
            throw new IllegalStateException("a store can be recovered only once");
        }
        failed = true;
        Database opened = open();
        Archive rows = new Archive(opened, errors, sealed);
        Core core = restore(opened, rows);
        archive = rows;
        failed = false;
        return core;
    }

    private Database open() throws StorageException {
        StoreFile file;
        try {
            Files.createDirectories(directory);
            lock = DirectoryLock.take(directory.toRealPath());
            if (Files.exists(directory.resolve(RESTORING))) {
                throw errors.damaged("a restore was interrupted: empty the data directory and restore again");
            }
            file = StoreFile.existsIn(directory) ? StoreFile.read(directory, errors) : null;
            if (file == null) {
                checkIsNew();
            }
            if (file == null || file.snapshot() == StoreFile.CREATING) {
                return create();
            }
        } catch (IOException e) {
            throw errors.failed("open the directory", e);
        }
        Database opened = Database.open(directory.resolve(DATABASE), options, errors);
        db = opened;
        storeId = file.storeId();
        lastSnapshot = LastSnapshot.of(opened, file, directory, errors);
        // Left by a process that died while the copy was in use.
        dropAside();
        return opened;
    }

    private void checkIsNew() throws IOException, StorageException {
        try (Stream<Path> files = Files.list(directory)) {
            List<String> foreign = files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !StoreFile.isOwn(name)).sorted().toList();
            if (!foreign.isEmpty()) {
                throw errors.damaged("it contains " + foreign + ", but the file " + directory.resolve(StoreFile.NAME)
                        + " is missing");
            }
        }
    }

    /** Deletes what an earlier attempt left: no transaction has been written to it. */
    private Database create() throws IOException, StorageException {
        storeId = new SecureRandom().nextLong();
        new StoreFile(storeId, StoreFile.CREATING).write(directory);
        Path database = directory.resolve(DATABASE);
        DurableFiles.deleteAll(database);
        Database created = Database.create(database, options, errors);
        db = created;
        byte[] id = sealed.sealed(Keys.STORE_ID, Keys.ordinal(storeId));
        batch.put(created.id(Family.META), Keys.STORE_ID, id, id.length);
        created.write(batch);
        created.flush();
        DurableFiles.syncDirectory(directory);
        new StoreFile(storeId, 0).write(directory);
        return created;
    }

    private Core restore(Database from, Archive rows) throws StorageException {
        Snapshot.Header header = lastSnapshot;
        if (header == null) {
            rows.recover(0);
            return new Core();
        }
        rows.recover(header.finishedOrdinals());
        try {
            Core.Restoration restoration = Core.restore(header);
            new LiveRows(from, errors).restore(restoration, header);
            rows.scan(LastSnapshot.keptFrom(header), finished -> {
                restoration.finished(finished);
                return true;
            });
            return restoration.core();
        } catch (IllegalStateException e) {
            throw errors.damaged("its contents are inconsistent", e);
        }
    }

    @Override
    public void archive(List<Finished> finished) throws StorageException {
        Archive to = recovered();
        failed = true;
        to.add(finished);
        failed = false;
    }

    @Override
    public void snapshot(Snapshot snapshot, List<StoredPayload> bodies) throws StorageException {
        Archive rows = recovered();
        Snapshot.Header header = snapshot.header();
        check(header, rows.nextOrdinal());
        Database to = open(db);
        failed = true;
        // First, because these rows may become durable on their own.
        rows.sealAll();
        putChanges(to, snapshot);
        putBodies(to, bodies);
        to.write(batch);
        to.flush();
        try {
            new StoreFile(storeId, header.sequence()).write(directory);
        } catch (IOException e) {
            throw errors.failed("write " + directory.resolve(StoreFile.NAME), e);
        }
        lastSnapshot = header;
        rows.dropForgotten();
        failed = false;
    }

    private void check(Snapshot.Header header, long archived) {
        Snapshot.Header before = lastSnapshot;
        if (header.finishedOrdinals() > archived) {
            throw new IllegalStateException("the snapshot records " + header.finishedOrdinals()
                    + " finished transactions, but the archive received " + archived);
        }
        if (before != null && header.sequence() < before.sequence()) {
            throw new IllegalStateException(
                    "snapshot at entry " + header.sequence() + " after one at entry " + before.sequence());
        }
    }

    /**
     * Writes to families that RocksDB never flushes by itself (see {@link Family#isOfSnapshots}), so the parts become
     * durable together with the rest of the snapshot, or not at all.
     */
    private void putChanges(Database to, Snapshot snapshot) throws StorageException {
        putSealed(to, Family.META, Keys.SNAPSHOT, StoredEncoder.header(snapshot.header()));
        for (Unfinished changed : snapshot.changed()) {
            putSealed(to, Family.LIVE, Keys.ordinal(changed.ordinal()), StoredEncoder.unfinished(changed));
            writeIfFull(to);
        }
        for (Snapshot.Removed removed : snapshot.removed()) {
            batch.delete(to.id(Family.LIVE), Keys.ordinal(removed.ordinal()));
            deleteBodies(to, removed.transaction());
            writeIfFull(to);
        }
    }

    private void writeIfFull(Database to) throws StorageException {
        if (batch.sizeBytes() >= PART_BYTES) {
            to.write(batch);
        }
    }

    private void putSealed(Database to, Family family, byte[] key, byte[] contents) {
        byte[] value = sealed.sealed(key, contents);
        batch.put(to.id(family), key, value, value.length);
    }

    /** The sizes show which payloads exist. */
    private void deleteBodies(Database to, Transaction transaction) {
        byte[] gid = Keys.gid(transaction.gid());
        for (int i = 0; i < transaction.branches().size(); i++) {
            Branch branch = transaction.branches().get(i);
            if (branch.payloadBytes() > 0) {
                batch.delete(to.id(Family.BODIES), Keys.body(gid, i, PayloadKind.PAYLOAD));
            }
            if (branch.tryResultBytes() >= 0) {
                batch.delete(to.id(Family.BODIES), Keys.body(gid, i, PayloadKind.TRY_RESULT));
            }
        }
    }

    private void putBodies(Database to, List<StoredPayload> bodies) throws StorageException {
        for (StoredPayload body : bodies) {
            byte[] key = Keys.body(body.gid(), body.branchIndex(), body.kind());
            byte[] value = sealed.sealed(key, body.payload().bytes());
            batch.put(to.id(Family.BODIES), key, value, value.length);
            writeIfFull(to);
        }
    }

    @Override
    public @Nullable Finished find(String gid) throws StorageException {
        return recovered().find(gid);
    }

    @Override
    public @Nullable Finished findByBusinessKey(String businessKey) throws StorageException {
        return recovered().findByBusinessKey(businessKey);
    }

    @Override
    public void scan(long fromFinishedOrdinal, FinishedVisitor visitor) throws StorageException {
        recovered().scan(fromFinishedOrdinal, visitor);
    }

    @Override
    public int expire(State outcome, long finishedBeforeWallMillis, long keepFromFinishedOrdinal, int max)
            throws StorageException {
        Archive from = recovered();
        Snapshot.Header header = lastSnapshot;
        // A start after a crash needs the transactions that the core kept at the last snapshot, which may be more than
        // it keeps now.
        long keepFrom = header == null ? 0 : Math.min(keepFromFinishedOrdinal, LastSnapshot.keptFrom(header));
        failed = true;
        int forgotten = from.expire(Family.of(outcome), finishedBeforeWallMillis, keepFrom, max);
        failed = false;
        return forgotten;
    }

    @Override
    public @Nullable Payload body(String gid, int branchIndex, PayloadKind kind) throws StorageException {
        byte[] key = Keys.body(gid, branchIndex, kind);
        closing.readLock().lock();
        byte[] value;
        try {
            value = open(db).get(Family.BODIES, key);
        } finally {
            closing.readLock().unlock();
        }
        if (value == null) {
            return null;
        }
        if (!new Sealed().isWhole(key, value, value.length)) {
            throw errors
                    .damaged("the " + kind + " of branch " + branchIndex + " of " + gid + " has an invalid checksum");
        }
        return Payload.of(Arrays.copyOfRange(value, Sealed.CRC_BYTES, value.length));
    }

    /**
     * Creates a copy of the last snapshot, as the directory of a separate store that never changes. There is at most
     * one. Called by the owner's thread right after a snapshot has returned.
     *
     * @return the directory, valid until {@link #dropAside}
     */
    public Path keepAside() throws StorageException {
        recovered();
        Snapshot.Header header = lastSnapshot;
        if (header == null) {
            throw new IllegalStateException("no snapshot exists yet");
        }
        return Aside.make(open(db), new StoreFile(storeId, header.sequence()), directory, errors);
    }

    /** Deletes the copy of {@link #keepAside}. Thread-safe, also after {@link #close}. */
    public void dropAside() throws StorageException {
        try {
            Aside.delete(directory);
        } catch (IOException e) {
            throw errors.failed("delete " + Aside.in(directory), e);
        }
    }

    /** Costs of the look-up of gids, and the results of its filters. Thread-safe. */
    public GidFigures figures() throws StorageException {
        closing.readLock().lock();
        try {
            return GidFigures.of(open(db), errors);
        } finally {
            closing.readLock().unlock();
        }
    }

    @Override
    public long freeBytes() {
        return directory.toFile().getUsableSpace();
    }

    private Archive recovered() throws StorageException {
        Archive there = archive;
        if (there == null || closed) {
            throw new IllegalStateException(closed ? "the store is closed" : "the store has not recovered");
        }
        if (failed) {
            throw errors.failedBefore();
        }
        return there;
    }

    private static Database open(@Nullable Database db) {
        if (db == null) {
            throw new IllegalStateException("the store is not open");
        }
        return db;
    }

    @Override
    public void close() throws StorageException {
        closed = true;
        closing.writeLock().lock();
        try {
            if (db != null) {
                db.close();
                db = null;
            }
        } finally {
            closing.writeLock().unlock();
        }
        try {
            if (lock != null) {
                lock.close();
                lock = null;
            }
        } catch (IOException e) {
            throw errors.failed("unlock the directory", e);
        }
    }
}

package io.holdfast.redis.internal;

import io.holdfast.files.DurableFiles;
import io.holdfast.files.InUseException;
import io.holdfast.files.ProcessLock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A folder with the changes that Redis has to have. Thread-safe.
 * <p>
 * Each file begins with the {@link Ledger} at that time, and goes on with one line for each change. So the latest file has the present
 * ledger. The one before is kept for the branches that have finished since: their late calls have to be known.
 */
public final class ChangeLog {

    /** About a hundred thousand changes. */
    static final int FILE_BYTES = 8 << 20;

    private static final int ACCOUNT_LOCKS = 64;
    private static final String PREFIX = "changes-";
    private static final String OWN_ID = "log";
    /** Those of this process, by real path: an application may begin anew without closing the fence that it had. */
    private static final Map<Path, ChangeLog> OPEN = new HashMap<>();

    private final Path folder;
    private final int fileBytes;
    private final ProcessLock processLock;
    /** Shared while something changes Redis, exclusive while everything is written back. */
    private final ReadWriteLock inUse = new ReentrantReadWriteLock();
    /** Shared while an amount moves, exclusive while the account is replaced. */
    private final List<ReadWriteLock> accountLocks = Stream.<ReadWriteLock>generate(ReentrantReadWriteLock::new)
            .limit(ACCOUNT_LOCKS).toList();
    private final String session = randomId();
    private final ReentrantLock writing = new ReentrantLock();
    private final ReentrantLock syncing = new ReentrantLock();
    private Ledger ledger = new Ledger();
    private int users;
    private long number;
    private long size;
    private long fullAt;
    /** Not a channel: a thread that is interrupted would close that for all. */
    private volatile @Nullable RandomAccessFile file;
    private volatile long written;
    private volatile long synced;
    private volatile @Nullable IOException failure;

    private ChangeLog(Path folder, int fileBytes) throws IOException {
        this.folder = folder;
        this.fileBytes = fileBytes;
        try {
            processLock = ProcessLock.take(folder.resolve("lock"));
        } catch (InUseException e) {
            throw new IOException(folder + " is in use by " + e.owner() + ". Each instance needs its own folder"
                    + " and its own accounts", e);
        }
        boolean isOpen = false;
        try {
            open();
            isOpen = true;
        } finally {
            if (!isOpen) {
                processLock.close();
            }
        }
    }

    /** @throws IOException if the folder cannot be used; the message says why */
    public static ChangeLog open(Path folder) throws IOException {
        return open(folder, FILE_BYTES);
    }

    public static ChangeLog open(Path folder, int fileBytes) throws IOException {
        DurableFiles.createDirectories(folder);
        Path real = folder.toRealPath();
        synchronized (OPEN) {
            ChangeLog log = OPEN.get(real);
            if (log == null) {
                log = new ChangeLog(real, fileBytes);
                OPEN.put(real, log);
            }
            log.users++;
            return log;
        }
    }

    public void close() throws IOException {
        synchronized (OPEN) {
            if (--users == 0) {
                OPEN.remove(folder);
                try {
                    RandomAccessFile last = Objects.requireNonNull(file);
                    if (failure == null) {
                        last.getFD().sync();
                    }
                    last.close();
                } finally {
                    processLock.close();
                }
            }
        }
    }

    private void open() throws IOException {
        List<Path> files = files();
        if (files.isEmpty()) {
            ledger.apply(new Change(Change.Kind.ID, OWN_ID, "", randomId()));
            begin(1);
            return;
        }
        Path last = files.get(files.size() - 1);
        Ledger read = new Ledger();
        long whole = read(last, read::apply);
        ledger = read;
        number = numberOf(last);
        // The last line is incomplete if the process ended while it wrote. It was never acknowledged.
        file = openAt(last, whole);
        size = whole;
        fullAt = Math.max(fileBytes, 2L * snapshot().length);
        // The previous process may have ended between a write and its sync.
        force();
    }

    static String randomId() {
        return HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    }

    private static RandomAccessFile openAt(Path path, long end) throws IOException {
        RandomAccessFile opened = new RandomAccessFile(path.toFile(), "rw");
        opened.setLength(end);
        opened.seek(end);
        return opened;
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(one -> {
                String name = String.valueOf(one.getFileName());
                return name.startsWith(PREFIX) && !name.endsWith(DurableFiles.NEXT);
            }).sorted().toList();
        }
    }

    private static long numberOf(Path file) {
        return Long.parseLong(String.valueOf(file.getFileName()).substring(PREFIX.length()));
    }

    /** Returns where the last whole line ends. */
    private static long read(Path file, Consumer<Change> reader) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int from = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '\n') {
                Change change = Change.parse(new String(bytes, from, i - from, StandardCharsets.UTF_8));
                if (change == null) {
                    throw new IOException(
                            file + " is damaged at byte " + from + ". If the data in Redis is intact, move the"
                                    + " folder away: a new log is then initialized from Redis");
                }
                reader.accept(change);
                from = i + 1;
            }
        }
        return from;
    }

    private byte[] snapshot() {
        ByteArrayOutputStream contents = new ByteArrayOutputStream();
        for (Change change : ledger.contents()) {
            contents.writeBytes(change.line());
        }
        return contents.toByteArray();
    }

    /** Begins a file with the present ledger. */
    private void begin(long next) throws IOException {
        byte[] contents = snapshot();
        Path path = folder.resolve(PREFIX + String.format(Locale.ROOT, "%012d", next));
        DurableFiles.replace(path, contents);
        @Nullable
        RandomAccessFile before = file;
        file = openAt(path, contents.length);
        number = next;
        size = contents.length;
        fullAt = size + Math.max(fileBytes, size);
        if (before != null) {
            before.close();
        }
        for (Path old : files()) {
            if (numberOf(old) < next - 1) {
                Files.delete(old);
            }
        }
    }

    /** Starts the next file if the current one is full. Called before Redis is changed, so that an unusable folder stops the change. */
    void prepare() throws IOException {
        writing.lock();
        try {
            requireSound();
            if (size >= fullAt) {
                beginNext();
            }
        } finally {
            writing.unlock();
        }
    }

    /**
     * Adds a change.
     *
     * @throws IOException if it cannot be written, for example because the disk is full; nothing has changed then
     */
    void write(Change change) throws IOException {
        byte[] line = change.line();
        writing.lock();
        try {
            requireSound();
            RandomAccessFile last = Objects.requireNonNull(file);
            try {
                last.write(line);
            } catch (IOException e) {
                // It may have a part of the line.
                last.setLength(size);
                last.seek(size);
                throw new IOException("cannot write to " + folder + ": " + e.getMessage(), e);
            }
            size += line.length;
            ledger.apply(change);
            long position = written + 1;
            written = position;
        } finally {
            writing.unlock();
        }
    }

    private void beginNext() throws IOException {
        syncing.lock();
        try {
            force();
            begin(number + 1);
        } finally {
            syncing.unlock();
        }
    }

    /** Returns when all changes so far survive a crash of the machine. Changes at the same time share one sync. */
    void sync() throws IOException {
        long upTo = written;
        if (synced < upTo) {
            syncing.lock();
            try {
                if (synced < upTo) {
                    requireSound();
                    force();
                }
            } finally {
                syncing.unlock();
            }
        }
    }

    private void force() throws IOException {
        long now = written;
        try {
            Objects.requireNonNull(file).getFD().sync();
        } catch (IOException e) {
            // What the disk has now is unknown, and a second sync would not tell.
            failure = e;
            throw e;
        }
        synced = now;
    }

    private void requireSound() throws IOException {
        IOException before = failure;
        if (before != null) {
            throw new IOException(
                    "a sync of " + folder + " failed. Fix the disk problem, then restart this service",
                    before);
        }
    }

    /** Looks something up. */
    <T extends @Nullable Object> T ask(Function<Ledger, T> question) {
        writing.lock();
        try {
            return question.apply(ledger);
        } finally {
            writing.unlock();
        }
    }

    /** The name of this folder. Earlier versions stored it as the owner of an account. */
    String id() {
        String id = ask(known -> known.id(OWN_ID));
        return Objects.requireNonNull(id);
    }

    /** Reads all changes that are kept, in their order. */
    void replay(Consumer<Change> reader) throws IOException {
        writing.lock();
        try {
            for (Path one : files()) {
                read(one, reader);
            }
        } finally {
            writing.unlock();
        }
    }

    /** Differs each time the folder is opened, so that a copy of the folder is never taken for the original. */
    String session() {
        return session;
    }

    ReadWriteLock lockOf(String account) {
        return accountLocks.get(Math.floorMod(account.hashCode(), ACCOUNT_LOCKS));
    }

    ReadWriteLock inUse() {
        return inUse;
    }
}

package io.holdfast.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A lock on a file, against other processes and other holders in this one. It ends with the process at the latest.
 * Thread-safe.
 */
public final class ProcessLock implements Closeable {

    private static final int ATTEMPTS = 5;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * The locks of this process, by real path; also the monitor for them. Checked before a lock file is opened: POSIX
     * drops all locks of a process on a file when any of its descriptors is closed, so a refused second attempt would
     * release the first lock.
     */
    private static final Map<Path, Held> HELD = new HashMap<>();

    /** A locked file. Readers in this process share it. */
    private static final class Held {
        private final FileChannel channel;
        private final boolean shared;
        private int holders = 1;

        private Held(FileChannel channel, boolean shared) {
            this.channel = channel;
            this.shared = shared;
        }
    }

    private final Path file;
    private @Nullable Held held;

    private ProcessLock(Path file, @Nullable Held held) {
        this.file = file;
        this.held = held;
    }

    /**
     * Locks a file exclusively; creates it if it does not exist. Its directory has to exist.
     *
     * @throws InUseException if the file is locked already
     */
    public static ProcessLock take(Path file) throws IOException {
        Path real = real(file);
        synchronized (HELD) {
            if (HELD.containsKey(real)) {
                throw new InUseException(file, "this process");
            }
            FileChannel channel = FileChannel.open(real, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            return hold(real, channel, false);
        }
    }

    /**
     * Locks a file for reading: keeps exclusive holders out, but not other readers, and changes nothing. A missing file
     * counts as unlocked and is not created.
     *
     * @throws InUseException if the file is locked exclusively
     */
    public static ProcessLock takeToRead(Path file) throws IOException {
        Path real = real(file);
        synchronized (HELD) {
            Held before = HELD.get(real);
            if (before != null && !before.shared) {
                throw new InUseException(file, "this process");
            }
            if (before != null) {
                before.holders++;
                return new ProcessLock(real, before);
            }
            try {
                return hold(real, FileChannel.open(real, StandardOpenOption.READ), true);
            } catch (NoSuchFileException e) {
                return new ProcessLock(real, null);
            }
        }
    }

    private static Path real(Path file) throws IOException {
        return file.toAbsolutePath().resolveSibling(".").toRealPath().resolve(file.getFileName());
    }

    private static ProcessLock hold(Path file, FileChannel channel, boolean shared) throws IOException {
        boolean locked = false;
        try {
            if (lock(channel, shared) == null) {
                throw new InUseException(file, owner(file));
            }
            locked = true;
        } finally {
            if (!locked) {
                channel.close();
            }
        }
        if (!shared) {
            sign(channel);
        }
        Held held = new Held(channel, shared);
        HELD.put(file, held);
        return new ProcessLock(file, held);
    }

    /** Tries again, because a reader that only checks for a writer holds the lock for a moment. */
    private static @Nullable FileLock lock(FileChannel channel, boolean shared) throws IOException {
        FileLock lock = channel.tryLock(0, Long.MAX_VALUE, shared);
        for (int attempt = 1; lock == null && !shared && attempt < ATTEMPTS; attempt++) {
            LockSupport.parkNanos(PAUSE_NANOS);
            lock = channel.tryLock(0, Long.MAX_VALUE, false);
        }
        return lock;
    }

    private static void sign(FileChannel channel) {
        try {
            channel.truncate(0);
            channel.write(ByteBuffer
                    .wrap(Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException e) {
            // Only the lock counts. The number is for messages, and a full disk may have no room for it.
        }
    }

    /** The holder of the lock, as far as the file says: readers do not write into it. */
    private static String owner(Path file) throws IOException {
        String pid = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        return pid.matches("\\d{1,18}") && ProcessHandle.of(Long.parseLong(pid)).isPresent()
                ? "process " + pid
                : "another process";
    }

    /** Releases the lock. Safe to call twice. */
    @Override
    public void close() throws IOException {
        synchronized (HELD) {
            Held mine = held;
            held = null;
            if (mine != null && --mine.holders == 0) {
                HELD.remove(file);
                mine.channel.close();
            }
        }
    }
}

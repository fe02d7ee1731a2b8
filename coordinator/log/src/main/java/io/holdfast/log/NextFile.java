package io.holdfast.log;

import io.holdfast.engine.StorageException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * A file that is filled with zeros while the log writes to another one. Filling 64 MiB takes a quarter of a second on a good disk, and no
 * transaction would get an answer meanwhile. All methods are called by the owner of the log.
 */
final class NextFile {

    /** Small, so that the syncs of the log do not wait long behind one of these. */
    private static final int STEP_BYTES = 1 << 20;

    private final DiskFile file;
    private final int number;
    private final CompletableFuture<Boolean> filled = new CompletableFuture<>();
    private volatile boolean isAbandoned;

    private NextFile(DiskFile file, int number) {
        this.file = file;
        this.number = number;
    }

    /** Begins to fill a file, on {@code helper}. */
    static NextFile begin(Disk disk, DiskFile file, int number, long bytes, Executor helper) {
        NextFile next = new NextFile(file, number);
        helper.execute(() -> next.run(disk, bytes));
        return next;
    }

    private void run(Disk disk, long bytes) {
        boolean done = false;
        try {
            done = fill(disk, file, bytes, () -> isAbandoned);
        } catch (StorageException e) {
            // The owner fills it again when the log needs it, and then reports what is wrong.
        } finally {
            filled.complete(done);
        }
    }

    /** Fills a file with zeros, durably. Returns whether it came to the end. */
    static boolean fill(Disk disk, DiskFile file, long bytes, BooleanSupplier isAbandoned) throws StorageException {
        ByteBuffer zeros = ByteBuffer.allocateDirect((int) Math.min(bytes, STEP_BYTES));
        for (long at = 0; at < bytes; at += zeros.limit()) {
            if (isAbandoned.getAsBoolean()) {
                return false;
            }
            zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - at));
            file.write(at, zeros);
            file.sync();
        }
        disk.syncDirectory();
        return true;
    }

    /** The number in the name of the file. */
    int number() {
        return number;
    }

    /** Waits for the end. Returns whether the file is filled, durably. */
    boolean await() {
        return filled.join();
    }

    /** Ends it early, and waits until nothing uses the file any more. */
    void abandon() {
        isAbandoned = true;
        filled.join();
    }
}

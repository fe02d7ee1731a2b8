package io.holdfast.log;

import io.holdfast.engine.Log;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log without changing it, even while a server writes to it. The checks for torn and damaged entries are those
 * of a start.
 * <p>
 * While a server writes, the last entry that was read may not be durable yet, so it is left out (guarantee G6); every
 * entry before it is durable. A file may be reused while it is read, and its blocks then do not match the header that
 * was read before. Apparent damage is therefore read again, with all headers, before it counts.
 * <p>
 * Reads once. Not thread-safe.
 */
public final class LogReader {

    /** Failed attempts after which damage counts, if no header has changed meanwhile. */
    private static final int MAX_FAILURES = 3;
    private static final int MAX_ATTEMPTS = 50;
    /** Longer than an append takes. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Disk disk;
    private final Log.EntryVisitor visitor;
    private final Checksum checksum = new Checksum();
    private long passedThrough;
    private boolean hasVisited;

    /**
     * @param disk    only read, so a {@link ReadOnlyDisk} is enough
     * @param after   entries up to this one are not visited
     * @param visitor as in {@link Log#recover(long, Log.EntryVisitor)}
     */
    public LogReader(Disk disk, long after, Log.EntryVisitor visitor) {
        this.disk = disk;
        this.passedThrough = after;
        this.visitor = visitor;
    }

    /**
     * The end of a log.
     *
     * @param lastSequence the last entry that was read; 0 if there never was one
     * @param isInUse      whether a process writes to the log: its true end is later
     * @param isClosed     whether the last process stopped cleanly
     * @param torn         where an incomplete, unacknowledged entry begins, which the next start cuts off; null if
     *                     there is none
     */
    public record End(long lastSequence, boolean isInUse, boolean isClosed, @Nullable String torn) {}

    /**
     * Visits the entries that are still in the log.
     *
     * @throws StorageException of kind DAMAGED after all valid entries before the damage have been visited; the message
     *                          names file and offset. Of kind FAILED if there is no log, or if entries were released
     *                          before they were read
     */
    public End read() throws StorageException {
        int failures = 0;
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            boolean inUse = isInUse();
            List<SegmentHeader> headers = headers();
            try {
                return look(inUse);
            } catch (StorageException e) {
                failures += headers.equals(headers()) ? 1 : 0;
                if (e.kind() != Kind.DAMAGED || failures == MAX_FAILURES || !(inUse || isInUse())) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
        throw new StorageException(Kind.FAILED, "the log in " + disk.directory()
                + " changes faster than it can be read: try again when the server is idle or stopped");
    }

    /**
     * As {@link #read}, for a caller that holds the lock of the disk: one process cannot take it twice.
     */
    public End readLocked() throws StorageException {
        return look(false);
    }

    /** The headers that can be read. They change whenever a file is reused. */
    private List<SegmentHeader> headers() throws StorageException {
        List<Segment> readable = readable();
        for (Segment segment : readable) {
            segment.file().close();
        }
        return readable.stream().map(Segment::header).toList();
    }

    private boolean isInUse() throws StorageException {
        try {
            disk.lock().close();
            return false;
        } catch (StorageException e) {
            if (e.kind() == Kind.LOCKED) {
                return true;
            }
            throw e;
        }
    }

    private End look(boolean inUse) throws StorageException {
        SegmentSet segments = new SegmentSet(disk, FileLogOptions.DEFAULT, RandomGenerator.getDefault(), null);
        try {
            openOrVisitWhatIsGood(segments);
            if (segments.inUse().isEmpty()) {
                throw new StorageException(Kind.FAILED, "there is no log in " + disk.directory());
            }
            Recovery recovery = new Recovery(segments.inUse(), new FrameWriter(), 0, this::visit);
            int tornBlocks = recovery.look(!inUse);
            Segment last = segments.current();
            return new End(recovery.lastSequence(), inUse, recovery.typeOfLast() == FrameType.CLOSED,
                    tornBlocks == 0 || inUse
                            ? null
                            : last.file().path() + " at offset " + Layout.offsetOf(last.nextBlock()));
        } finally {
            segments.close();
        }
    }

    private void visit(long sequence, ByteBuffer payload) throws StorageException {
        if (sequence <= passedThrough) {
            return;
        }
        if (hasVisited && sequence != passedThrough + 1) {
            throw new StorageException(Kind.FAILED, "the entries from " + (passedThrough + 1) + " to " + (sequence - 1)
                    + " were released by the server before they were read: try again");
        }
        hasVisited = true;
        passedThrough = sequence;
        visitor.entry(sequence, payload);
    }

    private void openOrVisitWhatIsGood(SegmentSet segments) throws StorageException {
        try {
            segments.open();
        } catch (StorageException damage) {
            if (damage.kind() == Kind.DAMAGED) {
                visitBefore(damage);
            }
            throw damage;
        }
    }

    /** If one header is damaged, visits the files before it, as long as each follows the previous one. */
    private void visitBefore(StorageException damage) throws StorageException {
        List<Segment> readable = readable();
        try {
            long oldest = readable.isEmpty() ? 0 : readable.getLast().header().oldestFrame();
            List<Segment> used = readable.stream().filter(segment -> segment.header().firstFrame() >= oldest).toList();
            if (!used.isEmpty() && used.getFirst().header().firstFrame() == oldest) {
                new Recovery(used, new FrameWriter(), 0, this::visit).look(true);
            }
        } catch (StorageException e) {
            // Files after the gap cannot be distinguished from files that do not belong to the log.
            damage.addSuppressed(e);
        } finally {
            for (Segment segment : readable) {
                segment.file().close();
            }
        }
    }

    /** Every file with a readable header, in the order of use. The caller closes them. */
    private List<Segment> readable() throws StorageException {
        List<Segment> readable = new ArrayList<>();
        for (String name : disk.list()) {
            if (SegmentSet.isSegment(name)) {
                addIfReadable(name, readable);
            }
        }
        readable.sort(Comparator.comparingLong(segment -> segment.header().incarnation()));
        return readable;
    }

    private void addIfReadable(String name, List<Segment> to) throws StorageException {
        DiskFile file = disk.open(name);
        try {
            SegmentHeader header = SegmentHeader.read(file, checksum);
            if (header != null) {
                to.add(new Segment(file, SegmentSet.number(name), header));
                return;
            }
        } catch (StorageException e) {
            // This is the damaged file, or another damaged one.
        }
        file.close();
    }
}

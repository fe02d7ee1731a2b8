package io.holdfast.log;

import io.holdfast.core.Check;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.log.SegmentHeader.Successor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The files of a log: those in use, in the order of their first frames, and free ones. A file in use holds frames that
 * may still be needed; the last one grows. Not thread-safe.
 */
final class SegmentSet {

    private static final String PREFIX = "log-";
    private static final String SUFFIX = ".seg";
    /** Digits of any script: some logs have file names with the digits of the machine's language. */
    private static final Pattern NAME = Pattern.compile(PREFIX + "\\p{Nd}{3,9}" + Pattern.quote(SUFFIX));
    /** Replaces a character that the character set of the process does not have. */
    private static final String UNREADABLE = "\uFFFD";

    /** As many as the log needs between two snapshots. A disk or a store that was slow for some time may have made it larger. */
    private static final int SPARE_FILES = 3;

    /** @param blank whether it was never used, so that its contents may be incomplete */
    private record FreeFile(DiskFile file, int number, boolean blank) {}

    /** Blank ones last, because they must be filled with zeros first. Small numbers first, so that the last files can be removed. */
    private static final Comparator<FreeFile> IN_ORDER_OF_USE = Comparator.comparing(FreeFile::blank)
            .thenComparing(FreeFile::number);

    private final Disk disk;
    private final int maxSegments;
    private final RandomGenerator random;
    private final @Nullable Executor helper;
    private final Checksum checksum = new Checksum();
    private final List<DiskFile> files = new ArrayList<>();
    private final Deque<Segment> inUse = new ArrayDeque<>();
    private final NavigableSet<FreeFile> free = new TreeSet<>(IN_ORDER_OF_USE);
    private int segmentBlocks;
    private long storeId;
    private long lastIncarnation;
    /** The first blank file, while it is being filled or after that; null if none is. */
    private @Nullable NextFile next;
    private boolean cannotPrepare;

    /** @param helper fills the next file meanwhile; null to fill it when it is needed */
    SegmentSet(Disk disk, FileLogOptions options, RandomGenerator random, @Nullable Executor helper) {
        this.disk = disk;
        this.maxSegments = options.maxSegments();
        this.random = random;
        this.helper = helper;
        this.segmentBlocks = (int) (options.segmentBytes() / Layout.BLOCK_BYTES);
    }

    /** Opens the files and determines which are in use. Changes nothing on the disk. */
    void open() throws StorageException {
        SortedMap<Integer, String> names = names();
        List<Segment> used = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (name == null) {
                throw Damage.in(disk, "file " + name(i) + " is missing, but " + names.get(names.lastKey()) + " exists");
            }
            DiskFile file = disk.open(name);
            files.add(file);
            SegmentHeader header = SegmentHeader.read(file, checksum);
            if (header == null) {
                free.add(new FreeFile(file, i, true));
            } else {
                used.add(new Segment(file, i, header));
            }
        }
        if (used.isEmpty()) {
            storeId = random.nextLong();
        } else {
            arrange(used);
        }
    }

    /** The names of the existing files, by number. */
    private SortedMap<Integer, String> names() throws StorageException {
        SortedMap<Integer, String> names = new TreeMap<>();
        for (String name : disk.list()) {
            if (name.startsWith(PREFIX) && name.endsWith(SUFFIX) && name.contains(UNREADABLE)) {
                throw new StorageException(Kind.FAILED,
                        "the log in " + disk.directory() + " contains a file " + name
                                + " whose name cannot be decoded. Nothing was changed. Restart with the environment"
                                + " variable LC_ALL=C.UTF-8");
            }
            if (isSegment(name)) {
                String same = names.put(number(name), name);
                if (same != null) {
                    throw Damage.in(disk, "files " + same + " and " + name + " have the same number");
                }
            }
        }
        return names;
    }

    private void arrange(List<Segment> used) throws StorageException {
        used.sort(Comparator.comparingLong(segment -> segment.header().incarnation()));
        Segment newest = used.getLast();
        storeId = newest.header().storeId();
        lastIncarnation = newest.header().incarnation();
        segmentBlocks = newest.header().blocks();
        for (Segment segment : used) {
            checkFits(segment, newest);
        }
        checkIsTheEnd(newest);
        for (Segment segment : used) {
            if (segment.header().firstFrame() < newest.header().oldestFrame()) {
                free.add(new FreeFile(segment.file(), segment.number(), false));
            } else {
                checkFollows(segment, newest.header().oldestFrame());
                inUse.add(segment);
            }
        }
    }

    private static void checkFits(Segment segment, Segment newest) throws StorageException {
        SegmentHeader header = segment.header();
        if (header.storeId() != newest.header().storeId()) {
            throw Damage.at(segment.file(), 0, "it belongs to a different log than " + newest.file().path());
        }
        if (header.blocks() != newest.header().blocks()) {
            throw Damage.at(segment.file(), 0, "its size differs from that of " + newest.file().path());
        }
        if (segment != newest && header.incarnation() == newest.header().incarnation()) {
            throw Damage.at(segment.file(), 0, "it has the same incarnation as " + newest.file().path());
        }
    }

    /** An emptied file in use looks like one that was never used, but the segment before it names its successor. */
    private void checkIsTheEnd(Segment newest) throws StorageException {
        Successor next = newest.header().successor();
        if (!next.equals(Successor.NONE) && !next.equals(Successor.UNKNOWN)) {
            throw isGone(newest, next);
        }
    }

    private StorageException isGone(Segment before, Successor next) {
        return Damage.in(disk, "file " + name(next.file()) + " is not the successor recorded in " + before.file().path()
                + " (incarnation " + next.incarnation() + ")");
    }

    private void checkFollows(Segment segment, long oldestFrame) throws StorageException {
        long first = segment.header().firstFrame();
        if (inUse.isEmpty() && first != oldestFrame) {
            throw Damage.at(segment.file(), 0, "it begins with frame " + first + ", but a file that begins with frame "
                    + oldestFrame + " is missing" + blankFiles());
        }
        if (!inUse.isEmpty()) {
            Successor next = inUse.getLast().header().successor();
            boolean isTold = !next.equals(Successor.NONE) && !next.equals(Successor.UNKNOWN);
            if (isTold && !next.equals(segment.asSuccessor())) {
                throw isGone(inUse.getLast(), next);
            }
        }
        if (!inUse.isEmpty() && first <= inUse.getLast().header().firstFrame()) {
            throw Damage.at(segment.file(), 0, "its first frame " + first
                    + " is not after the first frame of the older file " + inUse.getLast().file().path());
        }
    }

    /** For messages: a file in use that has lost its frames is among these, if its name still exists. */
    String blankFiles() {
        if (files.isEmpty()) {
            return "; file " + name(0) + " does not exist";
        }
        List<String> blank = free.stream().filter(FreeFile::blank).map(file -> file.file().path()).toList();
        return blank.isEmpty() ? "" : "; empty files: " + String.join(", ", blank);
    }

    static boolean isSegment(String name) {
        return NAME.matcher(name).matches();
    }

    /** The number in the name of a segment. */
    static int number(String name) {
        return Integer.parseInt(name.substring(PREFIX.length(), name.length() - SUFFIX.length()));
    }

    private static String name(int index) {
        return String.format(Locale.ROOT, "%s%03d%s", PREFIX, index, SUFFIX);
    }

    /** Whether there is no file yet. */
    boolean isNew() {
        return files.isEmpty();
    }

    /** Oldest first. */
    List<Segment> inUse() {
        return List.copyOf(inUse);
    }

    int segmentBlocks() {
        return segmentBlocks;
    }

    Segment current() {
        return inUse.getLast();
    }

    /** Whether a segment can be started without releasing another one. */
    boolean hasFree() {
        return freeFiles() > 0;
    }

    private int freeFiles() {
        return free.size() + Math.max(0, maxSegments - files.size());
    }

    /** Blocks that frames may still take. */
    long freeBlocks() {
        int perFile = segmentBlocks - Layout.FIRST_FRAME_BLOCK - Layout.CLOSED_RESERVE_BLOCKS;
        return current().freeBlocks() + (long) freeFiles() * perFile;
    }

    /** Takes a free file, creating one if there is none, and makes it the current segment, durably. */
    Segment start(long firstFrame, long firstSequence) throws StorageException {
        Check.that(hasFree(), "a segment is started only if there is a free file");
        if (free.isEmpty()) {
            create();
        }
        FreeFile taken = Objects.requireNonNull(free.pollFirst());
        if (taken.blank() && !isPrepared(taken)) {
            // A crash may have interrupted the creation of a file without a header, so it is filled again from the start.
            NextFile.fill(disk, taken.file(), Layout.offsetOf(segmentBlocks), () -> false);
        }
        cannotPrepare = false;
        lastIncarnation++;
        long oldestFrame = inUse.isEmpty() ? firstFrame : inUse.getFirst().header().firstFrame();
        Segment segment = new Segment(taken.file(), taken.number(), new SegmentHeader(segmentBlocks, storeId,
                lastIncarnation, random.nextLong(), firstFrame, firstSequence, oldestFrame, Successor.NONE));
        segment.writeHeader(checksum);
        if (!inUse.isEmpty()) {
            inUse.getLast().goesOnIn(segment, checksum);
        }
        inUse.add(segment);
        return segment;
    }

    private void create() throws StorageException {
        DiskFile created = disk.create(name(files.size()));
        files.add(created);
        free.add(new FreeFile(created, files.size() - 1, true));
    }

    private boolean isPrepared(FreeFile taken) {
        NextFile prepared = next;
        if (prepared == null || prepared.number() != taken.number()) {
            return false;
        }
        next = null;
        return prepared.await();
    }

    /** Lets the helper fill the file that is needed next, once half of the current one is used. */
    void prepareNext() {
        boolean isReady = next != null || !free.isEmpty() && !free.first().blank();
        if (helper == null || isReady || cannotPrepare || !hasFree() || current().freeBlocks() > segmentBlocks / 2) {
            return;
        }
        if (free.isEmpty()) {
            try {
                create();
            } catch (StorageException e) {
                // The log still has room. When it needs the file, it reports what is wrong.
                cannotPrepare = true;
                return;
            }
        }
        FreeFile blank = free.first();
        next = NextFile.begin(disk, blank.file(), blank.number(), Layout.offsetOf(segmentBlocks), helper);
    }

    /**
     * Removes files that the log has not needed for long. Called once, after the recovery: it has made the newest header durable, which says
     * that they are free. A file that is released later is still needed after a crash.
     */
    void removeSpare() throws StorageException {
        while (free.size() > SPARE_FILES) {
            int last = files.size() - 1;
            FreeFile spare = free.stream().filter(file -> file.number() == last).findFirst().orElse(null);
            if (spare == null) {
                return;
            }
            spare.file().remove();
            files.removeLast();
            free.remove(spare);
            // Each on its own: without one in the middle the log would count as damaged.
            disk.syncDirectory();
        }
    }

    /** Frees segments, oldest first, while all their entries are at or before the sequence. Never the current one. */
    void releaseThrough(long sequence) {
        while (inUse.size() > 1) {
            Segment oldest = inUse.removeFirst();
            if (inUse.getFirst().header().firstSequence() - 1 > sequence) {
                inUse.addFirst(oldest);
                return;
            }
            free.add(new FreeFile(oldest.file(), oldest.number(), false));
        }
    }

    /** Closes all files, then reports the first error. */
    void close() throws StorageException {
        if (next != null) {
            next.abandon();
            next = null;
        }
        StorageException refused = null;
        for (DiskFile file : files) {
            try {
                file.close();
            } catch (StorageException e) {
                refused = refused == null ? e : refused;
            }
        }
        files.clear();
        if (refused != null) {
            throw refused;
        }
    }
}

package io.holdfast.raft;

import io.holdfast.engine.Log;
import io.holdfast.engine.StorageException;
import io.holdfast.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * Checks the files of the log before Ratis opens them: do they contain everything that this node once had? Ratis takes
 * a truncated log for one that has not got further, and would vote with it.
 */
final class LogScan {

    private final RaftDirectory directory;
    private final SnapshotPosition snapshot;
    private final List<SegmentFile> segments;
    private long firstIndex = -1;
    private long lastIndex = -1;
    private long lastTerm;
    private long lastSequence;
    private boolean holdsSnapshot;
    private int mostMembers;
    private boolean disagreesWithSnapshot;
    private @Nullable SegmentFile torn;
    private long tornAt = -1;

    private LogScan(RaftDirectory directory, SnapshotPosition snapshot, List<SegmentFile> segments) {
        this.directory = directory;
        this.snapshot = snapshot;
        this.segments = segments;
        this.lastSequence = snapshot.sequence();
    }

    /**
     * @param snapshot entries after it are counted from its sequence on
     * @throws StorageException if the files contradict themselves
     */
    static LogScan of(RaftDirectory directory, SnapshotPosition snapshot) throws StorageException {
        return of(directory, snapshot, (sequence, payload) -> {
        });
    }

    /** @param visitor receives the engine's entries after the snapshot */
    static LogScan of(RaftDirectory directory, SnapshotPosition snapshot, Log.EntryVisitor visitor)
            throws StorageException {
        LogScan scan = new LogScan(directory, snapshot, list(directory));
        scan.read(visitor);
        return scan;
    }

    private static List<SegmentFile> list(RaftDirectory directory) throws StorageException {
        if (!Files.isDirectory(directory.current())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory.current())) {
            List<SegmentFile> found = new ArrayList<>(files.map(SegmentFile::of).filter(Objects::nonNull).toList());
            found.sort(Comparator.comparingLong(SegmentFile::startIndex));
            return found;
        } catch (IOException e) {
            throw directory.failed(directory.current() + " cannot be listed", e);
        }
    }

    private void read(Log.EntryVisitor visitor) throws StorageException {
        for (SegmentFile segment : segments) {
            if (lastIndex >= 0 && segment.startIndex() != lastIndex + 1) {
                throw directory.damaged(segment.path(), 0,
                        "entries from " + (lastIndex + 1) + " to " + (segment.startIndex() - 1)
                                + " are missing before it");
            }
            if (torn != null) {
                throw directory.damaged(torn.path(), tornAt,
                        "it ends with an incomplete entry, but is followed by " + segment.path());
            }
            tornAt = segment.read(directory, (entry, offset) -> visit(entry, visitor));
            torn = tornAt < 0 ? null : segment;
        }
    }

    /**
     * Cuts off an entry that was never synced, and makes the rest durable. The previous process may have died between a
     * write and its sync, but Ratis treats everything that it finds as synced.
     */
    void settle() throws StorageException {
        try {
            if (torn != null) {
                torn.truncateAt(tornAt);
            } else if (!segments.isEmpty()) {
                segments.getLast().sync();
            }
            if (!segments.isEmpty()) {
                DurableFiles.syncDirectory(directory.current());
            }
        } catch (IOException e) {
            throw directory.failed(segments.getLast().path() + " cannot be synced", e);
        }
    }

    private void visit(LogEntryProto entry, Log.EntryVisitor visitor) throws StorageException {
        if (firstIndex < 0) {
            firstIndex = entry.getIndex();
        }
        if (entry.getTerm() < lastTerm) {
            throw directory.damaged("entry " + entry.getIndex() + " has a lower term than the preceding entry");
        }
        lastIndex = entry.getIndex();
        lastTerm = entry.getTerm();
        if (entry.hasConfigurationEntry()) {
            mostMembers = Math.max(mostMembers, entry.getConfigurationEntry().getPeersCount());
        }
        if (entry.getIndex() == snapshot.index()) {
            holdsSnapshot = entry.getTerm() == snapshot.term();
            disagreesWithSnapshot = !holdsSnapshot;
        }
        if (entry.getIndex() > snapshot.index() && entry.hasStateMachineLogEntry() && isPayload(entry)) {
            visitor.entry(++lastSequence,
                    entry.getStateMachineLogEntry().getLogData().substring(EntryHeader.BYTES).asReadOnlyByteBuffer());
        }
    }

    private boolean isPayload(LogEntryProto entry) throws StorageException {
        ByteBuffer data = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        try {
            return EntryHeader.read(data).kind() == EntryHeader.Kind.PAYLOAD;
        } catch (IllegalArgumentException e) {
            throw directory.damaged("entry " + entry.getIndex() + ": " + e.getMessage());
        }
    }

    /** Index of the first entry; -1 if there is none. */
    long firstIndex() {
        return firstIndex;
    }

    /** Sequence of the last of the engine's entries, committed or not. */
    long lastSequence() {
        return lastSequence;
    }

    /** Size of the largest membership among the entries; 0 if there is none. */
    int mostMembers() {
        return mostMembers;
    }

    /** Whether the log contains the entry of the snapshot. */
    boolean holdsSnapshot() {
        return holdsSnapshot;
    }

    /**
     * Whether the entries can stay after a snapshot of another node: they go beyond it and agree with it, or begin
     * after it.
     */
    boolean fits() {
        return lastIndex < 0
                || (!disagreesWithSnapshot && lastIndex >= snapshot.index() && firstIndex <= snapshot.index() + 1);
    }

    /** Deletes the entries. Durable on return. */
    void discard() throws StorageException {
        try {
            // Newest first, so that the remaining entries never have a gap.
            for (SegmentFile segment : segments.reversed()) {
                Files.deleteIfExists(segment.path());
            }
            DurableFiles.syncDirectory(directory.current());
        } catch (IOException e) {
            throw directory.failed("cannot delete the entries that a snapshot replaces", e);
        }
    }
}

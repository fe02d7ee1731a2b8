package io.holdfast.raft;

import io.holdfast.core.Check;
import io.holdfast.engine.Log;
import io.holdfast.engine.ReplicatedLog;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.engine.Wakeup;
import io.holdfast.engine.group.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * The log on which a group of nodes agrees, based on Apache Ratis. An entry is durable when a majority has synced it.
 * <p>
 * The sequence counts the entries of the engine in the order in which the group committed them, which is the same on
 * every node. A separate file records through which entry this node has released its log; counting continues there
 * after a restart.
 * <p>
 * The files are checked before Ratis opens them. A node whose files lack entries that it once had must not vote,
 * because it may have promised something about them (guarantee G9). Its log is {@link Kind#DAMAGED}, and it has to join
 * the group anew.
 * <p>
 * Owned by one thread, as {@link ReplicatedLog} says, except {@link #confirmRead}, {@link #lastSnapshot} and methods
 * that are called thread-safe.
 */
public final class RaftLog implements ReplicatedLog {

    private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0).asReadOnlyBuffer();
    private static final long NO_PROPOSAL = 0;
    /** The term of the entries that a group begins with; the first election is for the next term. */
    private static final long FOUNDING_TERM = 1;
    /** How Ratis writes that it has not voted. */
    private static final String NO_VOTE = "";
    private static final long DISK_LOOK_NANOS = 100_000_000;

    private enum State {
        NEW, OPEN, CLOSED
    }

    private final RaftSettings settings;
    private final GroupListener installer;
    private final long life = new SecureRandom().nextLong();
    private final EventQueue events = new EventQueue();
    private State state = State.NEW;
    private volatile @Nullable RaftDirectory directory;
    private @Nullable SnapshotFile snapshotFile;
    private @Nullable Positions positions;
    private volatile @Nullable RaftMember member;
    private volatile SnapshotPosition lastSnapshot;
    private volatile long sequenceAtStart;
    /** State of the agent's thread. */
    private long leadership = EventQueue.NONE;
    private long lastTold;
    private long proposed = NO_PROPOSAL;
    private long releaseLater;
    private long diskFreeBytes;
    private long diskLookedAtNanos;

    /** @param installer called when this node cannot catch up from the log alone */
    public RaftLog(RaftSettings settings, GroupListener installer) {
        this.settings = settings;
        this.installer = installer;
        this.lastSnapshot = SnapshotPosition.nothing(Members.founding(settings.peers()));
    }

    /**
     * Lets the log of this node continue after a snapshot of another node. Call this when the snapshot is durable in
     * the store and no {@link RaftLog} uses the directory. Durable on return; can be repeated after a crash.
     *
     * @throws StorageException if the log of this node is damaged or in use, or has released entries after that snapshot
     */
    public static void acceptSnapshot(RaftSettings settings, SnapshotPosition snapshot) throws StorageException {
        try (RaftDirectory directory = RaftDirectory.open(settings)) {
            SnapshotFile file = new SnapshotFile(directory);
            SnapshotFile.Content before = file.read();
            requireOwn(settings, directory, before);
            if (before != null && before.snapshot().sequence() > snapshot.sequence()) {
                throw directory.damaged("the offered snapshot is at entry " + snapshot.sequence()
                        + ", but entries up to " + before.snapshot().sequence() + " are already released");
            }
            if (!directory.hasVote()) {
                throw directory.damaged("the term and the vote of this node are missing");
            }
            LogScan.of(directory, snapshot);
            file.write(new SnapshotFile.Content(snapshot, SnapshotFile.Origin.ACCEPTED, settings.id()));
        }
    }

    /**
     * Whether the directory shows no trace of a log. The node then begins a new group, or has lost its log.
     *
     * @throws StorageException if the directory cannot be read, is in use, or holds something else
     */
    public static boolean isNew(RaftSettings settings) throws StorageException {
        try (RaftDirectory directory = RaftDirectory.open(settings)) {
            boolean isNew = new SnapshotFile(directory).read() == null && !directory.hasVote()
                    && !directory.hasAnything();
            if (isNew) {
                directory.requireNothingElse();
            }
            return isNew;
        }
    }

    /**
     * Sets the group of a log that has not begun. Durable on return.
     *
     * @param group {@link GroupId#NONE} if the other nodes run a version that does not know ids of groups
     * @throws StorageException if there is a log already, or the directory is in use
     */
    public static void beginIn(RaftSettings settings, GroupId group) throws StorageException {
        try (RaftDirectory directory = RaftDirectory.open(settings)) {
            if (directory.hasAnything()) {
                throw directory.damaged("a log of cluster " + directory.group() + " already exists");
            }
            directory.writeGroup(group);
        }
    }

    /**
     * Begins the log of a node that has lost its own, in an empty directory. The log continues after a snapshot of the
     * leader that gave the mark. Call this when the snapshot is durable in the store. Durable on return; can be
     * repeated after a crash.
     *
     * @throws StorageException         if there is a log already, or the directory is in use
     * @throws IllegalArgumentException if the snapshot is older than the mark
     */
    public static void join(RaftSettings settings, SnapshotPosition snapshot, Mark mark) throws StorageException {
        beginAfter(settings, mark.notBefore(snapshot), mark.term(), mark.leader());
    }

    /**
     * Begins the log of a founder whose store is not empty. The log continues after the last entry in the store, as if
     * a group had agreed on all entries up to it in the first term, in which no node can be elected any more. Founders
     * with the same store begin with the same log. Call this when the store is durable and before any {@link RaftLog}
     * has used the directory. Durable on return; can be repeated after a crash.
     *
     * @param sequence the last entry that the store contains, at least 1
     * @throws StorageException if there is another log already, or the directory is in use
     */
    public static void found(RaftSettings settings, long sequence) throws StorageException {
        if (sequence < 1) {
            throw new IllegalArgumentException("sequence=" + sequence + ": a store without entries needs no snapshot");
        }
        beginAfter(settings,
                new SnapshotPosition(sequence, FOUNDING_TERM, sequence - 1, Members.founding(settings.peers())),
                FOUNDING_TERM, NO_VOTE);
    }

    private static void beginAfter(RaftSettings settings, SnapshotPosition begin, long term, String votedFor)
            throws StorageException {
        try (RaftDirectory directory = RaftDirectory.open(settings)) {
            SnapshotFile file = new SnapshotFile(directory);
            SnapshotFile.Content before = file.read();
            SnapshotFile.Content begun = new SnapshotFile.Content(begin, SnapshotFile.Origin.ACCEPTED, settings.id());
            boolean isBegun = begun.equals(before);
            if (before == null ? directory.hasAnything() : !isBegun) {
                throw directory.damaged("this node already has a log and cannot be initialized again");
            }
            if (isBegun && directory.hasVote()) {
                return;
            }
            directory.writeGroup(directory.group());
            file.write(begun);
            directory.writeVote(term, votedFor);
        }
    }

    private static void requireOwn(RaftSettings settings, RaftDirectory directory,
            SnapshotFile.@Nullable Content content)
            throws StorageException {
        if (content != null && !content.node().equals(settings.id())) {
            throw new StorageException(Kind.DAMAGED, "the raft log in " + directory.root() + " belongs to node "
                    + content.node() + ", but this is node " + settings.id()
                    + ". Nothing was changed. If the directories or disks of two nodes were swapped, swap them back;"
                    + " if cluster.node is wrong, correct it");
        }
    }

    /**
     * {@inheritDoc}
     * <p>
     * Starts this node's part of the group. No entries are visited: only a leader knows which ones are committed.
     */
    @Override
    public long recover(long after, Log.EntryVisitor visitor) throws StorageException {
        Check.that(state == State.NEW, "recover must be called exactly once, before any other method");
        RaftDirectory opened = RaftDirectory.open(settings);
        directory = opened;
        state = State.OPEN;
        boolean started = false;
        try {
            start(opened, after);
            started = true;
        } finally {
            if (!started) {
                state = State.CLOSED;
                closeAfterFailure(opened);
            }
        }
        lastTold = after;
        return after;
    }

    /** Ratis must not continue to vote for a log without an owner. */
    private void closeAfterFailure(RaftDirectory opened) throws StorageException {
        RaftMember running = member;
        try {
            if (running != null) {
                running.close();
            }
        } finally {
            opened.close();
        }
    }

    private void start(RaftDirectory opened, long after) throws StorageException {
        SnapshotFile file = new SnapshotFile(opened);
        snapshotFile = file;
        SnapshotFile.Content content = file.read();
        requireOwn(settings, opened, content);
        opened.requireNotRemoved(settings.id());
        SnapshotPosition snapshot = content == null ? lastSnapshot : content.snapshot();
        requireVote(opened, after, content);
        if (after < snapshot.sequence()) {
            throw opened.damaged(
                    "entries up to " + snapshot.sequence() + " are released, but the store has applied entries up to "
                            + after);
        }
        LogScan scan = LogScan.of(opened, snapshot);
        boolean released = content != null && content.origin() == SnapshotFile.Origin.RELEASED && snapshot.index() >= 0;
        if (released && !scan.holdsSnapshot()) {
            throw opened.damaged("the last released entry, " + snapshot.sequence() + ", is missing");
        }
        if (!released && !scan.fits()) {
            requireAccepted(opened, content, scan);
            if (scan.firstIndex() > snapshot.index() + 1) {
                // Entries that a snapshot replaces end before it, or belong to another history. They never begin after
                // it.
                throw opened.damaged("Raft entries from " + (snapshot.index() + 1) + " to " + (scan.firstIndex() - 1)
                        + " are missing");
            }
            scan.discard();
            scan = LogScan.of(opened, snapshot);
        }
        if (scan.lastSequence() < after) {
            throw opened
                    .damaged("it ends with entry " + scan.lastSequence() + ", but the store has applied entries up to "
                            + after);
        }
        sequenceAtStart = scan.lastSequence();
        scan.settle();
        lastSnapshot = snapshot;
        Positions known = new Positions(snapshot.sequence());
        positions = known;
        opened.writeMembers(snapshot.members());
        opened.keepGroup();
        boolean isAlone = snapshot.members().peers().size() == 1 && snapshot.members().has(settings.id())
                && scan.mostMembers() <= 1;
        member = RaftMember.start(settings, isAlone, opened, snapshot, after, life, events, known, installer);
        if (content == null) {
            // Records that this node has had a vote.
            file.write(new SnapshotFile.Content(snapshot, SnapshotFile.Origin.RELEASED, settings.id()));
        }
    }

    private static void requireVote(RaftDirectory opened, long after, SnapshotFile.@Nullable Content content)
            throws StorageException {
        if (opened.hasVote()) {
            return;
        }
        if (content != null) {
            throw opened.damaged("the term and the vote of this node are missing");
        }
        if (after > 0) {
            throw opened.damaged("it is new, but the store has applied entries up to " + after);
        }
        if (opened.hasAnything()) {
            throw opened.damaged("the term and the vote of this node are missing, but other log files exist");
        }
    }

    private static void requireAccepted(RaftDirectory opened, SnapshotFile.@Nullable Content content, LogScan scan)
            throws StorageException {
        if (content == null || content.snapshot().index() < 0) {
            throw opened
                    .damaged("it begins with Raft entry " + scan.firstIndex() + ", although no entries were released");
        }
    }

    /** The last entry that the files held at startup. Those after the store's snapshot are applied only once there is a leader. Thread-safe. */
    public long sequenceAtStart() {
        return sequenceAtStart;
    }

    @Override
    public void wake(Wakeup agent) {
        events.wake(agent);
    }

    @Override
    public boolean hasNext() {
        return events.hasNext();
    }

    @Override
    public @Nullable Event take() throws StorageException {
        requireOpen();
        if (releaseLater > lastSnapshot.sequence()) {
            releaseThrough(releaseLater);
        }
        return switch (events.take()) {
            case null -> null;
            case EventQueue.Event.Entry entry -> committed(entry);
            case EventQueue.Event.Leads leads -> {
                leadership = leads.leadership();
                proposed = NO_PROPOSAL;
                yield new Event.Leads();
            }
            case EventQueue.Event.Follows follows -> {
                leadership = EventQueue.NONE;
                proposed = NO_PROPOSAL;
                yield new Event.Follows();
            }
        };
    }

    private Event.Committed committed(EventQueue.Event.Entry entry) {
        Check.that(entry.sequence() == lastTold + 1, "entry %s follows %s", entry.sequence(), lastTold);
        lastTold = entry.sequence();
        boolean own = proposed != NO_PROPOSAL && entry.life() == life && entry.number() == proposed;
        if (own) {
            proposed = NO_PROPOSAL;
        }
        return new Event.Committed(entry.sequence(), own ? NO_BYTES : entry.payload(), own);
    }

    @Override
    public void propose(long sequence, ByteBuffer payload) throws StorageException {
        RaftMember open = requireOpen();
        Check.that(leadership != EventQueue.NONE, "only a leader proposes");
        Check.that(proposed == NO_PROPOSAL, "one proposal at a time");
        Check.that(sequence == lastTold + 1, "sequence=%s follows %s", sequence, lastTold);
        if (payload.remaining() > maxEntryBytes()) {
            throw new StorageException(Kind.FULL,
                    "an entry of " + payload.remaining() + " bytes does not fit into the raft log in "
                            + settings.directory() + "; the maximum size is " + maxEntryBytes());
        }
        proposed = open.propose(leadership, payload);
    }

    /** {@inheritDoc} Takes one round of messages to a majority. Reads that arrive during one round share the next. */
    @Override
    public void confirmRead(LongConsumer told) {
        RaftMember open = member;
        if (open == null) {
            told.accept(-1);
        } else {
            open.confirmRead(told);
        }
    }

    /**
     * {@inheritDoc}
     * <p>
     * Durable on return. The entries between the previous release and this one are kept for slow followers, if they are
     * not too large.
     */
    @Override
    public void releaseThrough(long sequence) throws StorageException {
        RaftMember open = requireOpen();
        Check.that(sequence <= lastTold, "released sequence=%s is at most %s", sequence, lastTold);
        if (sequence <= lastSnapshot.sequence()) {
            return;
        }
        Positions known = Objects.requireNonNull(positions);
        if (sequence > known.last()) {
            // The store is ahead of the entries that the group has reported since the start.
            releaseLater = sequence;
            return;
        }
        long unreleasedBytes = known.bytes();
        TermIndex at = known.at(sequence);
        SnapshotPosition snapshot = new SnapshotPosition(sequence, at.getTerm(), at.getIndex(),
                open.membersAt(at.getIndex()));
        open.disk().writes();
        try {
            Objects.requireNonNull(snapshotFile)
                    .write(new SnapshotFile.Content(snapshot, SnapshotFile.Origin.RELEASED, settings.id()));
        } finally {
            open.disk().wrote();
        }
        known.release(sequence);
        boolean keepsLast = unreleasedBytes - known.bytes() <= settings.keptBytes();
        SnapshotPosition before = lastSnapshot;
        lastSnapshot = snapshot;
        open.release(snapshot, keepsLast ? before : snapshot);
    }

    /** Commits a new entry after this call. Thread-safe. */
    public CompletableFuture<Mark> mark() {
        RaftMember open = member;
        return open == null
                ? CompletableFuture.failedFuture(new IllegalStateException("the log is not open"))
                : open.mark();
    }

    /**
     * Hands leadership over to another node if this one leads. Thread-safe.
     *
     * @param withinMillis how long to try
     * @return completes with the id of the new leader, empty if this node did not lead; fails if no other node took
     *         over
     */
    public CompletableFuture<Optional<String>> handOver(int withinMillis) {
        RaftMember open = member;
        return open == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : open.handOver().toAnybody(withinMillis);
    }

    /**
     * As {@link #handOver(int)}, to the given node.
     *
     * @return completes when that node leads, also if it did already; fails with {@link MembersRefused}
     */
    public CompletableFuture<Void> handOver(String id, int withinMillis) {
        RaftMember open = member;
        return open == null ? CompletableFuture.failedFuture(notOpen()) : open.handOver().to(id, withinMillis);
    }

    /** Stops leading; any other node may follow. Thread-safe. */
    public CompletableFuture<Void> stepDown(int withinMillis) {
        RaftMember open = member;
        return open == null
                ? CompletableFuture.failedFuture(notOpen())
                : open.handOver().toWhomeverTheyElect(withinMillis);
    }

    /** The progress of each member; empty if this node does not lead. Thread-safe. */
    public List<MemberProgress> progress() {
        RaftMember open = member;
        return open == null ? List.of() : open.progress();
    }

    /**
     * Whether this node leads although its disk has synced none of the pending data for some seconds. Thread-safe;
     * never blocks.
     */
    public boolean isStalled() {
        RaftMember open = member;
        return open != null && open.isStalled();
    }

    /** The group of this node; {@link GroupId#NONE} also if its log is not open. Thread-safe. */
    public GroupId group() {
        RaftDirectory open = directory;
        return open == null ? GroupId.NONE : open.group();
    }

    /**
     * Lets a group without an id agree on this one, if this node leads. {@link #group} shows the result some time
     * later; it may be another id. Call this only if every member knows ids of groups: nodes that do not are refused
     * from then on. Thread-safe.
     */
    public void giveGroup(GroupId group) {
        RaftMember open = member;
        if (open != null) {
            open.giveGroup(group);
        }
    }

    /**
     * Records an id that the group was given while this node was too far behind to receive it. Durable on return.
     * Thread-safe.
     */
    public void groupGiven(GroupId group) {
        RaftMember open = member;
        if (open != null) {
            open.groupGiven(group);
        }
    }

    /** The term of this node; 0 if its log is not open. Thread-safe. */
    public long term() {
        RaftMember open = member;
        return open == null ? 0 : open.term();
    }

    /**
     * Adds a member if this node leads, one at a time. The new member votes once it accepts entries and has caught up.
     * Thread-safe.
     *
     * @return completes with the resulting members, also if it was a member already; fails with {@link MembersRefused}
     */
    public CompletableFuture<List<RaftSettings.Peer>> addMember(RaftSettings.Peer added) {
        RaftMember open = member;
        return open == null ? CompletableFuture.failedFuture(notOpen()) : open.reconfiguration().add(added);
    }

    /** Removes a member other than this node if this node leads; as {@link #addMember}. Thread-safe. */
    public CompletableFuture<List<RaftSettings.Peer>> removeMember(String id) {
        RaftMember open = member;
        return open == null ? CompletableFuture.failedFuture(notOpen()) : open.reconfiguration().remove(id);
    }

    private static MembersRefused notOpen() {
        return new MembersRefused(MembersRefused.Reason.NO_LEADER, "this node has no log yet");
    }

    /** The last snapshot through which this node has released its log, for nodes that need one. Thread-safe. */
    public SnapshotPosition lastSnapshot() {
        return lastSnapshot;
    }

    /**
     * {@inheritDoc}
     * <p>
     * The rest of the configured bound, or the free space on the disk if that is less. For one thread at a time.
     */
    @Override
    public long freeBytes() {
        Positions known = positions;
        long free = known == null ? settings.maxLogBytes() : settings.maxLogBytes() - known.bytes();
        return Math.max(0, Math.min(free, diskFreeBytes()));
    }

    private long diskFreeBytes() {
        long now = System.nanoTime();
        if (diskLookedAtNanos == 0 || now - diskLookedAtNanos > DISK_LOOK_NANOS) {
            diskLookedAtNanos = now;
            try {
                diskFreeBytes = Files.getFileStore(settings.directory()).getUsableSpace();
            } catch (IOException e) {
                diskFreeBytes = Long.MAX_VALUE;
            }
        }
        return diskFreeBytes;
    }

    @Override
    public int maxEntryBytes() {
        return settings.maxEntryBytes();
    }

    private RaftMember requireOpen() {
        Check.that(state == State.OPEN, "the log is open, not %s", state);
        return Objects.requireNonNull(member);
    }

    /** {@inheritDoc} Writes no mark of a clean stop: the entries that a leader has committed decide what counts. */
    @Override
    public void close() throws StorageException {
        if (state != State.OPEN) {
            state = State.CLOSED;
            return;
        }
        state = State.CLOSED;
        try {
            Objects.requireNonNull(member).close();
        } finally {
            Objects.requireNonNull(directory).close();
        }
    }
}

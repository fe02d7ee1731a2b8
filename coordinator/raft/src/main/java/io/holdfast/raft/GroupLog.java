package io.holdfast.raft;

import io.holdfast.engine.group.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that Ratis drives. It counts the entries of the engine in the order in which the group committed
 * them, and queues them for the agent. Ratis applies them on one thread; its other notifications arrive on other
 * threads.
 */
final class GroupLog extends BaseStateMachine {

    /** Events beside the entries. Called on threads of Ratis, which must not be blocked. */
    interface Listener {

        /** This node leads, and has applied all entries of earlier leaders. */
        void ready();

        /** This node no longer leads. */
        void deposed();

        /** The leader has changed; it may be this node. */
        void leaderChanged(String leader);

        /** More events were queued. */
        void applied();

        /** A barrier of this run of this node was committed; {@code sequence} is the engine's last entry before it. */
        void barrier(long number, TermIndex at, long sequence);

        /** The group has agreed on an id. */
        void groupGiven(GroupId given);

        /** The leader has released entries that this node needs. */
        void snapshotNeeded(String leader, long firstIndex);

        /** The members have changed; the change is committed. */
        void membersChanged(Members members);

        /** The other members do not know this node any more, or not yet; Ratis has ended. */
        void dismissed();

        /** Ratis has ended, for any reason. */
        void ended();

        /** This node has to end. */
        void failed(String what, @Nullable Throwable cause);
    }

    private static final CompletableFuture<Message> APPLIED = CompletableFuture.completedFuture(Message.EMPTY);

    private final EventQueue events;
    private final Positions positions;
    private final ClientId client;
    private final long life;
    private final long toldThrough;
    private final Listener listener;
    private volatile SnapshotPosition snapshot;
    private volatile long appliedSequence;
    private volatile long appliedIndex;
    private boolean snapshotNeeded;
    /**
     * Members by index of their entry, which may not be committed: Ratis also reports entries that only a leader has.
     */
    private final NavigableMap<Long, Members> announced = new TreeMap<>();
    /** Committed members by index of their entry, from those that are valid at the snapshot on. */
    private final NavigableMap<Long, Members> members = new TreeMap<>();

    /** @param toldThrough entries up to this one are counted but not queued */
    GroupLog(SnapshotPosition snapshot, long toldThrough, ClientId client, long life, EventQueue events,
            Positions positions,
            Listener listener) {
        this.snapshot = snapshot;
        this.toldThrough = toldThrough;
        this.client = client;
        this.life = life;
        this.events = events;
        this.positions = positions;
        this.listener = listener;
        this.members.put(snapshot.members().index(), snapshot.members());
        this.appliedSequence = snapshot.sequence();
        this.appliedIndex = snapshot.index();
        setLastAppliedTermIndex(TermIndex.valueOf(snapshot.term(), snapshot.index()));
    }

    /** The last of the engine's entries that was queued. */
    long appliedSequence() {
        return appliedSequence;
    }

    /** The last entry of the group that was processed. */
    long appliedIndex() {
        return appliedIndex;
    }

    /** The last entry of the group that the store contains; -1 for none. */
    long snapshotIndex() {
        return snapshot.index();
    }

    /** The store now contains everything up to this position. */
    void released(SnapshotPosition released) {
        snapshot = released;
        synchronized (members) {
            members.headMap(members.floorKey(released.index()), false).clear();
        }
    }

    /** The members as of an entry that was processed and is not before the snapshot. */
    Members membersAt(long index) {
        synchronized (members) {
            return members.floorEntry(index).getValue();
        }
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto entry) {
        synchronized (members) {
            announced.put(index, Members.of(term, index, entry));
        }
    }

    private void committedMembers(long term, long index) {
        Members committed;
        synchronized (members) {
            committed = announced.get(index);
            announced.headMap(index, true).clear();
            if (committed == null || committed.term() != term) {
                return;
            }
            members.put(index, committed);
        }
        listener.membersChanged(committed);
    }

    /** To Ratis, the snapshot of the store is one without files. */
    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        SnapshotPosition latest = snapshot;
        return latest.index() < 0 ? null : new SnapshotWithoutFiles(TermIndex.valueOf(latest.term(), latest.index()));
    }

    private record SnapshotWithoutFiles(TermIndex termIndex) implements SnapshotInfo {

        @Override
        public TermIndex getTermIndex() {
            return termIndex;
        }

        @Override
        public List<FileInfo> getFiles() {
            return List.of();
        }
    }

    /** Rejects entries of other clients: the nodes would not understand them. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        if (!request.getClientId().equals(client)) {
            throw new IOException("only the local node may submit entries; rejected client " + request.getClientId());
        }
        return super.startTransaction(request);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        ByteBuffer payload = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        int bytes = payload.remaining();
        EntryHeader header = EntryHeader.read(payload);
        switch (header.kind()) {
            case PAYLOAD -> payload(header, entry, bytes, payload);
            case BARRIER -> {
                if (payload.hasRemaining()) {
                    listener.groupGiven(GroupField.group(payload));
                }
                if (header.life() == life) {
                    events.barrier(header.number());
                    listener.barrier(header.number(), TermIndex.valueOf(entry.getTerm(), entry.getIndex()),
                            appliedSequence);
                }
            }
        }
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        applied(entry.getIndex());
        return APPLIED;
    }

    private void payload(EntryHeader header, LogEntryProto entry, int bytes, ByteBuffer payload) {
        long sequence = appliedSequence + 1;
        positions.add(sequence, entry.getTerm(), entry.getIndex(), bytes);
        if (sequence > toldThrough) {
            try {
                events.entry(new EventQueue.Event.Entry(sequence, header.life(), header.number(), payload.slice()));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted before entry " + sequence + " was queued", e);
            }
        }
        appliedSequence = sequence;
    }

    private void applied(long index) {
        appliedIndex = index;
        listener.applied();
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        committedMembers(term, index);
        applied(index);
    }

    @Override
    public void notifyLeaderReady() {
        listener.ready();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
        listener.deposed();
    }

    /** Not called when the leader is lost. */
    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        listener.leaderChanged(leader.toString());
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
        listener.failed(failedEntry == null
                ? "a file cannot be written"
                : "Raft entry " + failedEntry.getIndex() + " cannot be written", cause);
    }

    /** Never completes: a node that lacks entries restarts with a newer snapshot. */
    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstAvailable) {
        synchronized (this) {
            if (snapshotNeeded) {
                return new CompletableFuture<>();
            }
            snapshotNeeded = true;
        }
        // A node that is being added has no such information.
        listener.snapshotNeeded(role.getFollowerInfo().getLeaderInfo().getId().getId().toStringUtf8(),
                firstAvailable.getIndex());
        return new CompletableFuture<>();
    }

    /** Called after {@link #close}, when this node's part of the group has ended. */
    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean wholeServer) {
        if (!wholeServer) {
            listener.dismissed();
        }
    }

    /** Called when Ratis ends, on request or after an error. */
    @Override
    public void close() {
        listener.ended();
    }

    /** Ratis takes no snapshots itself. */
    @Override
    public long takeSnapshot() {
        return snapshot.index();
    }

}

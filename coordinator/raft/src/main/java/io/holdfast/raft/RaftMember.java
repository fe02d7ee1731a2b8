package io.holdfast.raft;

import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.engine.group.GroupId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.security.TlsConf;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;

/**
 * A running server of Ratis, and its connection to the log agent. One thread passes proposals and barriers to Ratis in
 * the order in which they were made, so a barrier comes after everything that was proposed before it. Thread-safe,
 * except {@link #propose}, {@link #release} and {@link #close}, which belong to the agent.
 */
final class RaftMember implements GroupLog.Listener, ReadConfirmations.Member, AutoCloseable {

    /**
     * A leader without a majority steps down long before this, so the cause is a disk that does not answer, or a bug.
     */
    private static final int PROPOSAL_TIMEOUT_MILLIS = 10_000;
    private static final int READ_TIMEOUT_MILLIS = 3_000;
    private static final int BARRIER_RETRY_MILLIS = 200;
    private static final int STOP_SECONDS = 10;
    /** Time between the end of Ratis and its report of the reason; it stops its own threads in between. */
    private static final int END_REASON_MILLIS = 2_000;
    /** After two such intervals without a leader there is none; a shorter gap is an election. */
    private static final int LEADER_CHECK_MILLIS = 500;
    /** A disk that is only slow completes a sync within three seconds. */
    private static final int PATIENT_LOOKS = 6;

    static {
        // By default, Ratis ends the process when a port is in use or any thread throws.
        Thread.UncaughtExceptionHandler ours = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        ExitUtils.setTerminateOnUncaughtException(false);
        Thread.setDefaultUncaughtExceptionHandler(ours);
    }

    private final RaftDirectory directory;
    private final EventQueue events;
    private final GroupListener installer;
    private final long life;
    private final ClientId client = ClientId.randomId();
    private final RaftPeerId self;
    private final RaftGroupId group;
    private final AtomicLong numbers = new AtomicLong();
    private final ExecutorService submitter;
    private final ScheduledExecutorService timer;
    private final ReadConfirmations confirmations;
    private final Reconfiguration reconfiguration;
    private final HandOver handOver;
    private final DiskWatch disk = new DiskWatch(PATIENT_LOOKS);
    private final EarlyElection earlyElection;
    private final long heardMillis;
    private final GroupLog log;
    private final RaftServer server;
    private final Map<Long, CompletableFuture<Mark>> marks = new ConcurrentHashMap<>();
    private volatile boolean closing;
    /** According to the committed entries that this node has received. */
    private volatile boolean wasMember;
    private volatile boolean isDismissed;
    private boolean hadNoLeader;
    /** The number of the current leadership in Ratis; 0 while this node does not lead. */
    private volatile long ratisLeads;
    private final AtomicLong ratisLed = new AtomicLong();

    private RaftMember(RaftSettings settings, boolean isAlone, RaftDirectory directory, SnapshotPosition snapshot,
            long toldThrough,
            long life,
            EventQueue events, Positions positions, GroupListener installer) throws IOException {
        this.directory = directory;
        this.events = events;
        this.installer = installer;
        this.life = life;
        this.earlyElection = new EarlyElection(this::division, installer::warned);
        this.self = RaftPeerId.valueOf(settings.id());
        this.group = RaftGroupId.valueOf(directory.group().raftId());
        this.submitter = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name("raft-propose-" + settings.id()).factory());
        this.timer = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("raft-timer-" + settings.id()).factory());
        this.confirmations = new ReadConfirmations(this, timer, READ_TIMEOUT_MILLIS);
        this.log = new GroupLog(snapshot, toldThrough, client, life, events, positions, this);
        this.wasMember = snapshot.members().has(settings.id());
        this.server = build(settings, isAlone, snapshot.members());
        this.reconfiguration = new Reconfiguration(new Reconfiguration.Leader() {
            @Override
            public RaftServer.Division division() {
                return RaftMember.this.division();
            }

            @Override
            public SetConfigurationRequest request(SetConfigurationRequest.Arguments arguments) {
                return new SetConfigurationRequest(client, self, group, numbers.incrementAndGet(), arguments);
            }

            @Override
            public CompletableFuture<RaftClientReply> send(SetConfigurationRequest request) throws IOException {
                return server.setConfigurationAsync(request);
            }
        }, submitter, settings.id(), settings.maxElectionMillis());
        this.heardMillis = settings.maxElectionMillis();
        this.handOver = new HandOver(new HandOver.Leader() {
            @Override
            public List<MemberProgress> progress() {
                return RaftMember.this.progress();
            }

            @Override
            public boolean isChangingMembers() {
                return !configuration().getPreviousPeers().isEmpty();
            }

            @Override
            public CompletableFuture<RaftClientReply> transfer(@Nullable RaftPeerId to, int withinMillis)
                    throws IOException {
                return server.transferLeadershipAsync(new TransferLeadershipRequest(client, self, group,
                        numbers.incrementAndGet(), to, withinMillis));
            }
        }, submitter, settings.id());
    }

    private RaftServer build(RaftSettings settings, boolean isAlone, Members members) throws IOException {
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters,
                (builder, types) -> builder.intercept(new NextAfterSnapshot(log::snapshotIndex))
                        .intercept(new OwnGroupOnly(settings.id(), directory::group, installer::warned))
                        .intercept(new PeersOnly()).addTransportFilter(earlyElection));
        ObservedGrpc.setWatcher(parameters, new PeerWatcher());
        RaftSettings.PeerTls tls = settings.tls();
        if (tls != null) {
            GrpcConfigKeys.TLS.setConf(parameters, tls(tls));
        }
        boolean built = false;
        try {
            RaftServer made = RaftServer.newBuilder().setServerId(self).setGroup(groupOf(members))
                    .setOption(RaftStorage.StartupOption.RECOVER).setStateMachine(log)
                    .setProperties(RatisProperties.of(settings, directory, isAlone)).setParameters(parameters).build();
            built = true;
            return made;
        } finally {
            if (!built) {
                submitter.shutdown();
                timer.shutdown();
            }
        }
    }

    private final class PeerWatcher implements ObservedGrpc.Watcher {

        @Override
        public GroupId group() {
            return directory.group();
        }

        @Override
        public void appender(LogAppender appender) {
            confirmations.appender(appender);
        }

        @Override
        public void reply(LogAppender appender, RaftProtos.AppendEntriesReplyProto reply) {
            confirmations.reply(appender, reply);
        }

        @Override
        public void forgotten(String peer, long first, long last) {
            installer.warned("node " + peer + " has lost the acknowledged Raft entries " + first + " to " + last
                    + ": its disk is an older copy. Replicating them again");
        }
    }

    private static GrpcTlsConfig tls(RaftSettings.PeerTls tls) {
        return GrpcTlsConfig.newBuilder().setName("peers")
                .setKeyCertificates(new TlsConf.CertificatesConf(tls.certificate().toFile()))
                .setPrivateKey(new TlsConf.PrivateKeyConf(tls.key().toFile()))
                .setTrustCertificates(new TlsConf.CertificatesConf(tls.authority().toFile())).setMutualTls(true)
                // Java's own TLS: the alternative needs a native library.
                .setSslProvider(SslProvider.JDK).build();
    }

    /**
     * Ratis requires that its server is one of the named peers, or that none is named. It uses the members in its log
     * anyway.
     */
    private RaftGroup groupOf(Members members) {
        return members.has(self.toString())
                ? RaftGroup.valueOf(group, members.peers().stream().map(Members::ratis).toList())
                : RaftGroup.valueOf(group);
    }

    /** Starts this node's part of the group. */
    static RaftMember start(RaftSettings settings, boolean isAlone, RaftDirectory directory, SnapshotPosition snapshot,
            long toldThrough,
            long life,
            EventQueue events, Positions positions, GroupListener installer) throws StorageException {
        RaftMember member = null;
        boolean started = false;
        try {
            member = new RaftMember(settings, isAlone, directory, snapshot, toldThrough, life, events, positions,
                    installer);
            installer.membersChanged(snapshot.members().peers());
            member.server.start();
            member.watchLeader();
            started = true;
            return member;
        } catch (IOException | RuntimeException e) {
            throw directory.failed("node " + settings.id() + " cannot start at " + settings.self().address(), e);
        } finally {
            if (!started && member != null) {
                member.close();
            }
        }
    }

    /** Ratis reports a new leader, but not the loss of one. */
    private void watchLeader() {
        var unused = timer.scheduleWithFixedDelay(() -> {
            checkLeader();
            checkDisk();
        }, LEADER_CHECK_MILLIS, LEADER_CHECK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private void checkLeader() {
        try {
            RaftPeerId leader = division().getInfo().getLeaderId();
            boolean isMissing = leader == null;
            if (isMissing && hadNoLeader) {
                installer.leaderChanged("");
            } else if (leader != null && hadNoLeader) {
                installer.leaderChanged(leader.toString());
            }
            hadNoLeader = isMissing;
        } catch (RuntimeException e) {
            // Ratis is ending. An exception would stop this timer silently.
            hadNoLeader = false;
        }
    }

    private void checkDisk() {
        try {
            RaftServer.Division division = division();
            if (division.getInfo().isLeader()) {
                var entries = division.getRaftLog();
                disk.look(entries.getNextIndex() - 1, entries.getFlushIndex());
            } else {
                // Only the disk of a leader matters, and the disk of a follower might block this thread.
                disk.rest();
            }
        } catch (RuntimeException e) {
            // As above.
            disk.rest();
        }
    }

    private RaftServer.Division division() {
        try {
            return server.getDivision(group);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Proposes an entry of the engine.
     *
     * @param leadership the agent's current leadership; if it is over, nothing is proposed, and the agent will be told
     * @return the number that identifies the proposal
     */
    long propose(long leadership, ByteBuffer payload) {
        long number = numbers.incrementAndGet();
        ByteString entry = entry(EntryHeader.Kind.PAYLOAD, number, payload);
        submit(() -> {
            // A new leadership begins with a barrier. An entry of an earlier leadership must not come after it.
            if (events.leadership() == leadership) {
                send(number, entry, why -> endLeadership(leadership));
            }
        });
        return number;
    }

    private ByteString entry(EntryHeader.Kind kind, long number, ByteBuffer payload) {
        ByteBuffer bytes = ByteBuffer.allocate(EntryHeader.BYTES + payload.remaining());
        new EntryHeader(kind, life, number).write(bytes);
        bytes.put(payload.duplicate());
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    private void submit(Runnable action) {
        try {
            submitter.execute(action);
        } catch (RejectedExecutionException e) {
            // This node is ending: no caller waits any more.
        }
    }

    /** Passes an entry to Ratis; {@code onFailure} is called once if the entry may not have been committed. */
    private void send(long number, ByteString entry, Consumer<Throwable> onFailure) {
        RaftClientRequest request = RaftClientRequest.newBuilder().setClientId(client).setServerId(self)
                .setGroupId(group).setCallId(number).setMessage(Message.valueOf(entry))
                .setType(RaftClientRequest.writeRequestType()).build();
        CompletableFuture<RaftClientReply> replied;
        try {
            replied = server.submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            onFailure.accept(e);
            return;
        }
        var unused = replied.copy().orTimeout(PROPOSAL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .whenComplete((reply, error) -> {
                    if (error != null) {
                        onFailure.accept(error);
                    } else if (!reply.isSuccess()) {
                        onFailure.accept(reply.getException());
                    }
                });
    }

    /** The outcome of a proposal is unknown, so the engine must stop leading, although Ratis may still lead. */
    private void endLeadership(long leadership) {
        if (events.ended(leadership)) {
            confirmations.changed();
            proposeBarrierLater(ratisLeads);
        }
    }

    @Override
    public void ready() {
        long term = ratisLed.incrementAndGet();
        ratisLeads = term;
        submit(() -> proposeBarrier(term));
    }

    private void proposeBarrier(long term) {
        if (closing || term == 0 || ratisLeads != term || events.leadership() != EventQueue.NONE) {
            return;
        }
        long number = numbers.incrementAndGet();
        events.awaitBarrier(number);
        send(number, entry(EntryHeader.Kind.BARRIER, number, ByteBuffer.allocate(0)), why -> proposeBarrierLater(term));
    }

    /**
     * Lets a group without an id agree on one, if this node leads. Versions that do not know ids of groups treat the
     * entry as empty. If there are several, the first one counts.
     */
    void giveGroup(GroupId given) {
        long number = numbers.incrementAndGet();
        submit(() -> send(number,
                entry(EntryHeader.Kind.BARRIER, number, GroupField.bytes(given).asReadOnlyByteBuffer()), why -> {
                    // The caller checks the result, and tries again.
                }));
    }

    @Override
    public void groupGiven(GroupId given) {
        if (directory.group().isKnown()) {
            return;
        }
        try {
            directory.writeGroup(given);
        } catch (StorageException e) {
            events.fail(e);
        }
    }

    /** Commits an empty entry, to check that a majority accepts entries now. */
    CompletableFuture<Mark> mark() {
        long number = numbers.incrementAndGet();
        CompletableFuture<Mark> told = new CompletableFuture<>();
        marks.put(number, told);
        submit(() -> send(number, entry(EntryHeader.Kind.BARRIER, number, ByteBuffer.allocate(0)),
                told::completeExceptionally));
        return told.orTimeout(PROPOSAL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .whenComplete((mark, failure) -> marks.remove(number));
    }

    @Override
    public void barrier(long number, TermIndex at, long sequence) {
        CompletableFuture<Mark> asked = marks.get(number);
        if (asked == null) {
            return;
        }
        DivisionInfo now = division().getInfo();
        Members members = log.membersAt(at.getIndex());
        if (!now.isLeader() || now.getCurrentTerm() != at.getTerm()) {
            asked.completeExceptionally(new IOException("this node is no longer the leader"));
        } else if (!members.isStable() || members.index() != configuration().getLogEntryIndex()) {
            // Only while no change is under way is it certain that the promises of a node without a log have ended.
            asked.completeExceptionally(new IOException("a membership change is in progress"));
        } else {
            asked.complete(new Mark(at.getTerm(), at.getIndex(), self.toString(), sequence, members));
        }
    }

    HandOver handOver() {
        return handOver;
    }

    /** Progress of all members; empty if this node does not lead. */
    List<MemberProgress> progress() {
        if (closing) {
            return List.of();
        }
        RaftServer.Division division = division();
        if (!division.getInfo().isLeader()) {
            return List.of();
        }
        var entries = division.getRaftLog();
        long last = entries.getNextIndex() - 1;
        Map<RaftPeerId, FollowerInfo> followers = confirmations.followers();
        List<MemberProgress> members = new ArrayList<>();
        for (RaftPeer peer : division.getRaftConf().getCurrentPeers()) {
            FollowerInfo follower = followers.get(peer.getId());
            if (peer.getId().equals(self)) {
                members.add(new MemberProgress(self.toString(), Math.max(0, last - entries.getFlushIndex()), 0, true));
            } else if (follower != null) {
                long has = follower.getMatchIndex();
                long silentMillis = follower.getLastRpcResponseTime().elapsedTimeMs();
                members.add(new MemberProgress(peer.getId().toString(),
                        has < 0 ? MemberProgress.UNKNOWN : Math.max(0, last - has), silentMillis,
                        silentMillis <= heardMillis));
            }
        }
        return members;
    }

    /** Whether this node leads although its disk no longer syncs the log. */
    boolean isStalled() {
        return disk.standsStill();
    }

    DiskWatch disk() {
        return disk;
    }

    private void proposeBarrierLater(long term) {
        if (!closing) {
            try {
                var unused = timer.schedule(() -> submit(() -> proposeBarrier(term)), BARRIER_RETRY_MILLIS,
                        TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                // This node ends.
            }
        }
    }

    @Override
    public void deposed() {
        ratisLeads = 0;
        events.ended();
        confirmations.changed();
    }

    @Override
    public void applied() {
        confirmations.changed();
    }

    @Override
    public void leaderChanged(String leader) {
        installer.leaderChanged(leader);
        earlyElection.prepare();
    }

    @Override
    public void snapshotNeeded(String leader, long firstIndex) {
        installer.snapshotNeeded(leader, firstIndex);
    }

    @Override
    public void membersChanged(Members members) {
        if (!members.isStable()) {
            return;
        }
        boolean isMember = members.has(self.toString());
        boolean isRemoved = wasMember && !isMember;
        wasMember |= isMember;
        installer.membersChanged(members.peers());
        if (isRemoved) {
            dismissed();
        }
    }

    /** {@inheritDoc} A removed member can never return with this log: what it promised may be forgotten by then. */
    @Override
    public void dismissed() {
        if (closing || isDismissed) {
            return;
        }
        isDismissed = true;
        if (!wasMember) {
            installer.notAdded();
            return;
        }
        try {
            directory.markRemoved();
            events.fail(directory.removed(self.toString()));
        } catch (IOException e) {
            events.fail(directory.failed("cannot record that this node was removed from its cluster", e));
        }
    }

    @Override
    public void failed(String what, @Nullable Throwable cause) {
        if (!closing) {
            events.fail(cause == null
                    ? new StorageException(Kind.FAILED, "the raft log in " + directory.root() + " has failed: " + what)
                    : directory.failed(what, cause));
        }
    }

    /** {@inheritDoc} If Ratis knows the reason, it reports it a moment later. */
    @Override
    public void ended() {
        if (!closing && !isDismissed) {
            try {
                var unused = timer.schedule(() -> {
                    if (!isDismissed) {
                        failed("Ratis stopped unexpectedly", null);
                    }
                }, END_REASON_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                // This node ends.
            }
        }
    }

    long term() {
        return division().getInfo().getCurrentTerm();
    }

    Reconfiguration reconfiguration() {
        return reconfiguration;
    }

    Members membersAt(long index) {
        return log.membersAt(index);
    }

    void confirmRead(LongConsumer told) {
        confirmations.confirm(told);
    }

    /** The store contains everything up to {@code snapshot}, and no node needs the entries before {@code through}. */
    void release(SnapshotPosition snapshot, SnapshotPosition through) {
        log.released(snapshot);
        if (through.index() > 0) {
            submit(() -> {
                // The file with the entry itself stays: it proves after a restart that the log is complete.
                var unused = division().getRaftLog().purge(through.index() - 1);
            });
        }
    }

    @Override
    public long leadership() {
        return events.leadership();
    }

    @Override
    public long committedIndex() {
        return division().getRaftLog().getLastCommittedIndex();
    }

    @Override
    public long appliedIndex() {
        return log.appliedIndex();
    }

    @Override
    public long appliedSequence() {
        return log.appliedSequence();
    }

    @Override
    public RaftConfiguration configuration() {
        return division().getRaftConf();
    }

    @Override
    public RaftPeerId self() {
        return self;
    }

    @Override
    public void close() throws StorageException {
        closing = true;
        // First, so that the thread of Ratis that queues entries is not blocked for ever.
        events.close();
        confirmations.close();
        submitter.shutdown();
        timer.shutdownNow();
        try {
            server.close();
            if (!submitter.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
                throw new StorageException(Kind.FAILED,
                        "the raft log in " + directory.root() + " failed to stop: a proposal is blocked in Ratis");
            }
        } catch (IOException e) {
            throw directory.failed("Ratis failed to stop", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

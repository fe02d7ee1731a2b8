package io.holdfast.node.engine;

import io.holdfast.core.Core;
import io.holdfast.engine.CallHistory;
import io.holdfast.engine.Clock;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Engine;
import io.holdfast.engine.EngineFigures;
import io.holdfast.engine.Participants;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.StorageException.Kind;
import io.holdfast.engine.group.GroupId;
import io.holdfast.engine.runner.EngineThreads;
import io.holdfast.node.backup.BackupSource;
import io.holdfast.node.cluster.ClusterJoin;
import io.holdfast.node.cluster.ClusterPart;
import io.holdfast.node.cluster.CurrentMembers;
import io.holdfast.node.cluster.Foundation;
import io.holdfast.node.cluster.FoundationFile;
import io.holdfast.node.cluster.GroupNaming;
import io.holdfast.node.cluster.GroupView;
import io.holdfast.node.cluster.IncomingSnapshot;
import io.holdfast.node.cluster.LeaderWatch;
import io.holdfast.node.cluster.MemberChanges;
import io.holdfast.node.cluster.MemberClient;
import io.holdfast.node.cluster.NodeReport;
import io.holdfast.node.cluster.ReceivedSnapshot;
import io.holdfast.node.cluster.RoomOfMajority;
import io.holdfast.node.cluster.RulesActivation;
import io.holdfast.node.cluster.Standing;
import io.holdfast.node.cluster.UnfitLeader;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.node.data.FirstStart;
import io.holdfast.raft.GroupListener;
import io.holdfast.raft.Mark;
import io.holdfast.raft.MemberProgress;
import io.holdfast.raft.RaftLog;
import io.holdfast.raft.RaftSettings;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.runtime.Leadership;
import io.holdfast.runtime.process.Repetitions;
import io.holdfast.store.RocksStore;
import io.holdfast.store.StoreOptions;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node of a group: an engine on the replicated log of the group and a store of its own. A node that cannot catch up by the log replaces
 * its store by a snapshot of the leader, and continues with a new engine.
 */
public final class ClusterNode implements RunningEngine {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    private static final long RETRY_MILLIS = 500;
    private static final int HAND_OVER_MILLIS = 2_000;
    private static final int LEAD_LOOK_MILLIS = 500;
    /** Entries are few and large here, and a lagging follower catches up faster with a short log. */
    private static final long SNAPSHOT_ENTRIES = 10_000;
    /** The log is released file by file, so at least two files belong to each snapshot. */
    private static final long LEAST_SEGMENT_BYTES = 64L << 10;

    private final ServerConfig config;
    private final ClusterConfig cluster;
    private final Participants participants;
    private final RandomGenerator random = RandomGenerator.of("L64X128MixRandom");
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final CurrentEngine coordinator = new CurrentEngine();
    private final CurrentMembers members;
    private final LeaderWatch leaders;
    private final GroupView view;
    private final GroupMetrics groupMetrics;
    private final ScheduledExecutorService leadWatch = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("holdfast-lead-watch").factory());
    private final IncomingSnapshot incoming;
    private final FoundationFile foundationFile;
    private final StoreAside aside;
    private final AppendTimer appends = new AppendTimer();
    private @Nullable Thread catchingUp;
    private volatile @Nullable Life life;
    private volatile Standing standing = Standing.NEW;
    /** The state of this node as soon as its log runs. */
    private volatile Standing hasLog = Standing.MEMBER;
    /** The backup with which this node can found its group, or has founded it. */
    private volatile @Nullable Foundation foundation;
    /** While no log is open: the group id with which this node would begin, or that of the log it has just closed. */
    private volatile GroupId proposed = GroupId.NONE;
    private final Repetitions warnings = new Repetitions();
    private @Nullable NodeLock lock;
    private boolean closed;

    private ClusterNode(ServerConfig config, ClusterConfig cluster, Participants participants) {
        this.config = config;
        this.cluster = cluster;
        this.participants = participants;
        this.members = new CurrentMembers(cluster);
        this.leaders = new LeaderWatch(members, cluster.node());
        this.view = new GroupView(cluster.node(), leaders, this::report, this::group, config.token(), cluster.trust());
        this.groupMetrics = new GroupMetrics(() -> report().progress());
        DataDirectory data = new DataDirectory(config.data());
        this.incoming = new IncomingSnapshot(data.root(), data.store());
        this.foundationFile = new FoundationFile(data.root());
        this.aside = new StoreAside(() -> life);
    }

    /**
     * Recovers the data directory and joins the group. Blocks until then, but does not wait for a leader.
     *
     * @throws StorageException if the directory is in use, damaged, or refuses a write; the message names directory or file
     */
    public static ClusterNode start(ServerConfig config, Participants participants) throws StorageException {
        ClusterNode node = new ClusterNode(config, Objects.requireNonNull(config.cluster()), participants);
        node.begin();
        return node;
    }

    private synchronized void begin() throws StorageException {
        lock = NodeLock.take(config.data());
        boolean begun = false;
        try {
            beginLocked();
            begun = true;
        } finally {
            if (!begun) {
                view.close();
                lock.close();
            }
        }
        OwnLead lead = new OwnLead(this::current, members, view);
        UnfitLeader unfit = new UnfitLeader(cluster.node(), lead);
        RoomOfMajority room = new RoomOfMajority(cluster.node(), lead);
        var unused = leadWatch.scheduleWithFixedDelay(() -> look(unfit, room), LEAD_LOOK_MILLIS, LEAD_LOOK_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private void look(UnfitLeader unfit, RoomOfMajority room) {
        try {
            groupMetrics.look();
            if (life != null) {
                room.look();
                unfit.look();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // An exception would silently end the timer.
            LOG.atWarn().setCause(e).log("the leader health check failed");
        }
    }

    private NodeReport report() {
        Life now = life;
        if (now == null) {
            return NodeReport.NOTHING;
        }
        boolean leads = leaders.place() instanceof Leadership.Place.Here;
        return new NodeReport(leads && !now.log().isStalled(), now.engine().hasRoom(), now.log().progress());
    }

    private void beginLocked() throws StorageException {
        abandonStaleSnapshot();
        finishIncoming(settings());
        boolean isNew = RaftLog.isNew(settings());
        Foundation unused = foundationFile.unused();
        foundation = unused == null && !isNew ? foundationFile.used() : unused;
        if (unused != null && !Files.isDirectory(new DataDirectory(config.data()).store())) {
            throw new StorageException(Kind.DAMAGED,
                    config.data()
                            + " was restored for a cluster node, but its store is missing. Nothing was changed. Empty"
                            + " the directory and restore " + unused + " again");
        }
        if (isNew && cluster.members().size() > 1) {
            catchingUp = Thread.ofPlatform().daemon().name("holdfast-join").start(this::join);
        } else {
            if (isNew) {
                RaftLog.beginIn(settings(), GroupId.random());
            }
            found();
            open();
        }
    }

    /**
     * Begins the log with the backup with which this node founds its group, if there is one. After a crash it continues here: until the
     * file is retired, the log has not run.
     */
    private void found() throws StorageException {
        Foundation unused = foundationFile.unused();
        if (unused != null) {
            RaftLog.found(settings(), unused.snapshot());
            foundationFile.retire();
        }
    }

    /** Deletes an accepted snapshot whose log is gone, or whose store is: it is of no use. */
    private void abandonStaleSnapshot() throws StorageException {
        try {
            if (incoming.isAccepted() && RaftLog.isNew(settings()) && !incoming.canBegin()) {
                LOG.warn("deleting a received snapshot, because its log is missing");
                incoming.abandon();
            }
        } catch (IOException e) {
            throw new StorageException(Kind.FAILED,
                    "cannot delete the incomplete snapshot in " + config.data(),
                    e);
        }
    }

    /** Finds out whether this node begins a new group together with the others, or has lost its log and begins with a snapshot. */
    private void join() {
        try (MemberClient client = newClient()) {
            GroupId founded = new ClusterJoin(cluster, foundation, new FirstStart(config.data())::lostStore,
                    client::ask,
                    (now, group) -> {
                        proposed = group;
                        standing = now;
                    }).await((leader, group) -> takeFirstSnapshot(client, leader, group));
            boolean isNewGroup = founded != null;
            hasLog = isNewGroup ? Standing.BEGINNER : Standing.MEMBER;
            LOG.atInfo().addKeyValue("node", cluster.node()).addKeyValue("foundation", String.valueOf(foundation))
                    .log(isNewGroup ? "bootstrapping a new cluster" : "starting from the leader's snapshot");
            if (founded != null) {
                RaftLog.beginIn(settings(), founded);
                found();
            }
            restart();
        } catch (InterruptedException e) {
            LOG.info("stopping before this node has joined the cluster");
        } catch (StorageException | RuntimeException e) {
            LOG.atError().setCause(e).log("this node cannot join the cluster");
            failure.completeExceptionally(e);
        }
    }

    private void takeFirstSnapshot(MemberClient client, URI leader, GroupId group)
            throws IOException, InterruptedException {
        ReceivedSnapshot received = client.fetch(leader, cluster.self(), group, true, incoming,
                config.snapshots().minFreeBytes());
        try {
            RaftLog.beginIn(settings(), group);
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
        incoming.accept(received);
    }

    private RaftSettings settings() {
        return RaftSettings.of(cluster.node(), cluster.members().stream().map(CurrentMembers::peer).toList(),
                new DataDirectory(config.data()).log(),
                GroupId.NONE.value()).withSegmentBytes(
                        Math.clamp(config.snapshots().snapshotBytes() / 2, LEAST_SEGMENT_BYTES,
                                RaftSettings.DEFAULT_SEGMENT_BYTES))
                .withTls(peerTls());
    }

    private RaftSettings.@Nullable PeerTls peerTls() {
        ClusterConfig.Tls tls = cluster.tls();
        return tls == null ? null : new RaftSettings.PeerTls(tls.certificate(), tls.key(), tls.ca());
    }

    private MemberClient newClient() {
        return new MemberClient(config.token(), cluster.trust());
    }

    private synchronized void open() throws StorageException {
        RaftSettings settings = settings();
        finishIncoming(settings);
        RocksStore store = new RocksStore(new DataDirectory(config.data()).store(), StoreOptions.DEFAULT);
        RaftLog log = new RaftLog(settings, new GroupListener() {
            @Override
            public void snapshotNeeded(String leader, long firstIndex) {
                ClusterNode.this.snapshotNeeded(firstIndex);
            }

            @Override
            public void leaderChanged(String leader) {
                leaders.leader(leader);
            }

            @Override
            public void membersChanged(List<RaftSettings.Peer> now) {
                members.told(now);
                leaders.membersChanged();
            }

            @Override
            public void warned(String what) {
                // The port of a connecting node differs each time.
                long repeated = warnings.of(what.replaceAll(":\\d+ ", " "), System.nanoTime() / 1_000_000);
                if (repeated != Repetitions.NOT_NOW) {
                    LOG.atWarn().addKeyValue("repeated", repeated).log(what);
                }
            }

            @Override
            public void notAdded() {
                beginAgain();
            }
        });
        Engine engine = new Engine(new TimedGroupLog(log, appends), store, participants, Clock.SYSTEM, random,
                EngineStart.options(config)
                        .withSnapshots(config.snapshots().withSnapshotEntries(SNAPSHOT_ENTRIES)),
                failure::completeExceptionally);
        engine.watchServing(leaders::serving);
        // Set before this node can vote: the other nodes must not consider it a node without a log.
        standing = hasLog;
        EngineStart.recover(engine, config, List.of(store, log));
        LOG.atInfo().addKeyValue("node", cluster.node()).addKeyValue("entries", engine.core().sequence())
                .addKeyValue("unfinished", engine.core().unfinished()).log("recovered");
        EngineThreads threads = EngineStart.threads(engine, failure);
        life = new Life(log, store, engine, threads);
        coordinator.set(engine);
        if (!log.group().isKnown()) {
            Thread.ofPlatform().daemon().name("holdfast-group-id").start(() -> giveGroup(log));
        }
        if (engine.activeVersion() < Core.VERSION) {
            Thread.ofPlatform().daemon().name("holdfast-rules").start(() -> activateRules(engine));
        }
    }

    private void activateRules(Engine engine) {
        try (MemberClient client = newClient()) {
            new RulesActivation(members, leaders, client::ask).await(engine, () -> {
                Life now = life;
                return now != null && now.engine() == engine;
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void giveGroup(RaftLog log) {
        try (MemberClient client = newClient()) {
            new GroupNaming(members, leaders, client::ask).await(log, () -> {
                Life now = life;
                return now != null && now.log() == log;
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void finishIncoming(RaftSettings settings) throws StorageException {
        try {
            if (incoming.isAccepted()) {
                ReceivedSnapshot received = incoming.replaceStore();
                Mark mark = received.mark();
                if (mark == null) {
                    RaftLog.acceptSnapshot(settings, received.snapshot());
                } else {
                    RaftLog.join(settings, received.snapshot(), mark);
                    foundationFile.retire();
                }
                incoming.done();
            }
            incoming.deleteRemains();
        } catch (IOException e) {
            throw new StorageException(Kind.FAILED,
                    "cannot install the leader's snapshot in " + config.data(), e);
        }
    }

    private synchronized void snapshotNeeded(long firstIndex) {
        if (!closed && catchingUp == null) {
            catchingUp = Thread.ofPlatform().daemon().name("holdfast-catch-up").start(() -> catchUp(firstIndex));
        }
    }

    private void catchUp(long firstIndex) {
        try (MemberClient client = newClient()) {
            incoming.accept(fetch(client, firstIndex));
            restart();
        } catch (InterruptedException e) {
            LOG.info("stopping without installing the leader's snapshot");
        } catch (IOException | StorageException | RuntimeException e) {
            LOG.atError().setCause(e).log("cannot use the leader's snapshot");
            failure.completeExceptionally(e);
        }
    }

    /** The log has ended because the change that would have made this node a member was given up. An operator may repeat the change. */
    private synchronized void beginAgain() {
        if (!closed && catchingUp == null) {
            LOG.warn("this node is not a member yet: waiting to be added");
            catchingUp = Thread.ofPlatform().daemon().name("holdfast-begin-again").start(() -> {
                try {
                    restart();
                } catch (StorageException | RuntimeException e) {
                    LOG.atError().setCause(e).log("this node cannot restart its log");
                    failure.completeExceptionally(e);
                }
            });
        }
    }

    /** The leader provides the snapshot, and the leader may change. */
    private ReceivedSnapshot fetch(MemberClient client, long firstIndex) throws InterruptedException {
        while (true) {
            if (leaders.place() instanceof Leadership.Place.There(String node, URI api)) {
                LOG.atInfo().addKeyValue("leader", node)
                        .log("too far behind to catch up from the log: fetching a snapshot");
                try {
                    ReceivedSnapshot received = client.fetch(api, cluster.self(), group(), false, incoming,
                            config.snapshots().minFreeBytes());
                    if (received.snapshot().index() >= firstIndex - 1) {
                        return received;
                    }
                    LOG.atInfo().addKeyValue("index", received.snapshot().index()).addKeyValue("needed", firstIndex)
                            .log("the snapshot is too old");
                } catch (IOException e) {
                    LOG.atWarn().addKeyValue("leader", node).addKeyValue("cause", e.toString())
                            .log("no snapshot is available yet: retrying");
                }
            }
            Thread.sleep(RETRY_MILLIS);
        }
    }

    private synchronized void restart() throws StorageException {
        catchingUp = null;
        if (closed) {
            return;
        }
        coordinator.set(null);
        Life old = life;
        // Other nodes may ask meanwhile, and a joining node begins with this answer.
        proposed = group();
        life = null;
        if (old != null) {
            old.threads().close();
        }
        leaders.serving(false);
        open();
    }

    @Override
    public Coordinator coordinator() {
        return coordinator;
    }

    @Override
    public CallHistory callHistory() {
        return current().engine();
    }

    @Override
    public CompletableFuture<EngineFigures> figures() {
        Life now = life;
        return now == null ? CompletableFuture.failedFuture(Life.none()) : now.engine().figures();
    }

    @Override
    public MeterBinder metrics() {
        return new NodeMetrics(this::figures, () -> current().store(), registry -> {
            groupMetrics.bindTo(registry);
            appends.bindTo(registry);
        });
    }

    @Override
    public Map<String, Long> silentMillis() {
        Life now = life;
        return now == null
                ? Map.of()
                : now.log().progress().stream().filter(member -> !member.id().equals(cluster.node()))
                        .collect(Collectors.toMap(MemberProgress::id, MemberProgress::silentMillis));
    }

    private Life current() {
        Life now = life;
        if (now == null) {
            throw Life.none();
        }
        return now;
    }

    @Override
    public ClusterPart cluster() {
        return new ClusterPart(cluster, members, leaders, this::term, this::standing,
                new SnapshotsForOthers(this::current, aside.forOne()), new MemberChanges() {
                    @Override
                    public CompletableFuture<List<RaftSettings.Peer>> add(ClusterConfig.Member added) {
                        return current().log().addMember(CurrentMembers.peer(added));
                    }

                    @Override
                    public CompletableFuture<List<RaftSettings.Peer>> remove(String id) {
                        return current().log().removeMember(id);
                    }

                    @Override
                    public CompletableFuture<Void> lead(String id) {
                        return current().log().handOver(id, HAND_OVER_MILLIS);
                    }

                    @Override
                    public void handOver() throws InterruptedException {
                        ClusterNode.this.handOver();
                    }
                }, () -> foundation, view, this::group);
    }

    private GroupId group() {
        Life now = life;
        return now == null ? proposed : now.log().group();
    }

    private Standing standing() {
        Standing now = standing;
        return now == Standing.MEMBER && members.lacksSelf() ? Standing.APPLICANT : now;
    }

    private long term() {
        Life now = life;
        return now == null ? 0 : now.log().term();
    }

    @Override
    public BackupSource backupSource() {
        return aside.forOne();
    }

    @Override
    public CompletableFuture<Void> failure() {
        return failure;
    }

    @Override
    public void handOver() throws InterruptedException {
        Life now = life;
        if (now == null || !(leaders.place() instanceof Leadership.Place.Here)) {
            return;
        }
        try {
            now.log().handOver(HAND_OVER_MILLIS).get(2 * HAND_OVER_MILLIS, TimeUnit.MILLISECONDS)
                    .ifPresent(next -> LOG.atInfo().addKeyValue("leader", next)
                            .log("transferred leadership to another node"));
        } catch (ExecutionException | TimeoutException e) {
            LOG.atInfo().addKeyValue("cause", e.toString())
                    .log("leadership transfer failed: no other node became the leader");
        }
    }

    @Override
    public void drain() {
        Life now = life;
        if (now != null) {
            now.engine().drain();
        }
    }

    @Override
    public void close() throws StorageException {
        Life last;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            last = life;
            life = null;
            if (catchingUp != null) {
                catchingUp.interrupt();
            }
        }
        leadWatch.shutdownNow();
        view.close();
        try {
            if (last != null) {
                last.threads().close();
            }
        } finally {
            if (lock != null) {
                lock.close();
            }
        }
    }
}

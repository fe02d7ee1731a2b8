package io.holdfast.bench.child;

import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.measure.CpuTime;
import io.holdfast.bench.process.ParentLink;
import io.holdfast.components.FreePort;
import io.holdfast.raft.RaftSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Three peers with a replicated log, all in this JVM. The leader measures a round on request. */
final class GroupRounds {

    private static final int PEERS = 3;
    private static final UUID GROUP = new UUID(1, 2);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LEADER_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    /** On a busy machine a leader may be too slow for its followers, and lose the leadership. */
    private static final int MAX_LOST_ROUNDS = 5;

    private GroupRounds() {
    }

    static void ofBareRatis(ParentLink parent, List<String> arguments) throws Exception {
        byte[] record = new byte[Shapes.meanCommandBytes()];
        List<BareRatis> peers = new ArrayList<>();
        for (RaftSettings settings : settings(arguments.getFirst())) {
            peers.add(new BareRatis(settings));
        }
        serve(parent, peers, BareRatis::leads, (leader, plan) -> new CommandRounds.Result(
                Callers.run(plan, CpuTime.ofThisProcess(), (caller, round) -> leader.append(record)), 0));
    }

    static void ofEngines(ParentLink parent, List<String> arguments) throws Exception {
        List<EngineNode> nodes = new ArrayList<>();
        for (RaftSettings settings : settings(arguments.getFirst())) {
            nodes.add(EngineNode.ofGroup(Path.of(arguments.getFirst()).resolve("store-" + settings.id()), settings));
        }
        serve(parent, nodes, EngineNode::isServing, CommandRounds::round);
    }

    /** The settings of each peer. */
    private static List<RaftSettings> settings(String directory) throws IOException {
        List<RaftSettings.Peer> peers = new ArrayList<>();
        while (peers.size() < PEERS) {
            peers.add(new RaftSettings.Peer("n" + peers.size(), "127.0.0.1", FreePort.choose()));
        }
        return peers.stream()
                .map(peer -> RaftSettings.of(peer.id(), peers, Path.of(directory).resolve("log-" + peer.id()), GROUP))
                .toList();
    }

    private interface Leads<P> {
        boolean now(P peer) throws IOException;
    }

    private interface Workload<P> {
        CommandRounds.Result take(P leader, Callers.Plan plan) throws Exception;
    }

    private static <P> void serve(ParentLink parent, List<P> peers, Leads<P> leads, Workload<P> workload)
            throws Exception {
        leader(peers, leads);
        parent.answer("ready");
        while (true) {
            Callers.Plan plan = parent.next(Callers.Plan.class);
            parent.answer(measure(parent, peers, leads, workload, plan));
        }
    }

    /** Repeats a round during which the leadership was lost. */
    private static <P> CommandRounds.Result measure(ParentLink parent, List<P> peers, Leads<P> leads,
            Workload<P> workload,
            Callers.Plan plan) throws Exception {
        for (int lost = 1;; lost++) {
            P leader = leader(peers, leads);
            try {
                return workload.take(leader, plan);
            } catch (IllegalStateException failure) {
                if (leads.now(leader) || lost == MAX_LOST_ROUNDS) {
                    throw failure;
                }
                parent.say("leadership was lost; repeating the round");
            }
        }
    }

    /** Waits until a peer leads. */
    private static <P> P leader(List<P> peers, Leads<P> leads) throws IOException {
        long end = System.nanoTime() + LEADER_LIMIT_NANOS;
        while (System.nanoTime() - end < 0) {
            for (P peer : peers) {
                if (leads.now(peer)) {
                    return peer;
                }
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        throw new IllegalStateException("the three peers elected no leader within "
                + TimeUnit.NANOSECONDS.toSeconds(LEADER_LIMIT_NANOS) + " s");
    }
}

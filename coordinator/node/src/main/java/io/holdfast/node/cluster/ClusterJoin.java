package io.holdfast.node.cluster;

import io.holdfast.engine.group.GroupId;
import io.holdfast.node.config.ClusterConfig;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Admits a node without a log to its group. The node begins a new group together with the others only if no other node has a log: then it
 * cannot have made a promise that it has forgotten. Otherwise it begins with a snapshot of the leader, which first shows that a majority
 * without this node agrees (ADR 0012). For one thread, which it blocks.
 * <p>
 * Nodes that begin a group begin it with the same data: all with nothing, or all with the same backup (ADR 0015).
 */
public final class ClusterJoin {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
    private static final long ASK_AGAIN_MILLIS = 300;
    private static final long LOG_AGAIN_NANOS = 30_000_000_000L;

    /** Asks another node for its state. */
    public interface Peers {

        /** @throws IOException if it does not answer */
        MemberClient.Member ask(URI api) throws IOException, InterruptedException;
    }

    /** Receives a snapshot of the leader. */
    public interface SnapshotFetcher {

        /**
         * @param group of the leader
         * @throws IOException if there was none; the caller tries again
         */
        void fetch(URI leader, GroupId group) throws IOException, InterruptedException;
    }

    /** Publishes the state of this node before the node acts on it. */
    public interface StandingListener {

        /** @param group the id with which this node would begin a group */
        void changed(Standing standing, GroupId group);
    }

    private final ClusterConfig cluster;
    private final @Nullable Foundation foundation;
    private final Supplier<Optional<String>> lostStore;
    private final Peers peers;
    private final StandingListener listener;
    private final GroupId drawn = GroupId.random();
    private Standing standing = Standing.NEW;
    private GroupId group = GroupId.NONE;
    /** The error in an address of the configuration; empty if there is none. */
    private String addressProblem = "";
    private String logged = "";
    private long loggedAtNanos;

    /**
     * @param foundation the backup with which this node can found a group; null for none
     * @param lostStore  describes the loss of an earlier store, until an operator accepts it
     */
    public ClusterJoin(ClusterConfig cluster, @Nullable Foundation foundation, Supplier<Optional<String>> lostStore,
            Peers peers,
            StandingListener listener) {
        this.lostStore = lostStore;
        this.cluster = cluster;
        this.foundation = foundation;
        this.peers = peers;
        this.listener = listener;
    }

    /**
     * Blocks until this node is admitted.
     *
     * @param fetcher receives the snapshot, if one is needed; on return the node has the log of a member
     * @return the id of the new group that the node is to begin; null if it has taken a snapshot
     */
    public @Nullable GroupId await(SnapshotFetcher fetcher) throws InterruptedException {
        while (true) {
            OtherNodes others = new OtherNodes(cluster, foundation, askOthers());
            GroupId founded = others.foundedAs(drawn);
            // A founder stays one, whatever the others do: no node had a log after this process had started.
            Standing now = standing == Standing.NEW && others.allowToBeFounder() && !hasLostItsStore()
                    ? Standing.FOUNDER
                    : standing;
            if (now != standing || !founded.equals(group)) {
                standing = now;
                group = founded;
                listener.changed(standing, group);
            }
            if (standing == Standing.FOUNDER && others.allowToBegin() && others.agreeOn(group)) {
                return group;
            }
            if (!others.noneHasLog() && others.allowToTakeSnapshot() && hasFetched(others, fetcher)) {
                return null;
            }
            logWhyWaiting(others);
            Thread.sleep(ASK_AGAIN_MILLIS);
        }
    }

    /** Such a node may rejoin its group, but an empty group must not take the place of the old one. */
    private boolean hasLostItsStore() {
        return foundation == null && lostStore.get().isPresent();
    }

    private Map<String, MemberClient.Member> askOthers() throws InterruptedException {
        Map<String, MemberClient.Member> answers = new HashMap<>();
        addressProblem = "";
        for (ClusterConfig.Member other : cluster.members()) {
            if (other.id().equals(cluster.node())) {
                continue;
            }
            try {
                MemberClient.Member answer = peers.ask(other.api());
                String foreign = answer.standing().hasLog() ? ForeignGroup.reason(cluster, answer) : null;
                if (!answer.node().equals(other.id())) {
                    addressProblem = "the node at " + other.api() + " is " + answer.node() + ", not " + other.id()
                            + ": correct cluster.members";
                } else if (foreign != null) {
                    addressProblem = "the node at " + other.api() + " is " + answer.node() + " of another cluster, "
                            + answer.group() + ": " + foreign + ". Correct cluster.members";
                } else {
                    answers.put(other.id(), answer);
                }
            } catch (IOException e) {
                LOG.atDebug().addKeyValue("node", other.id()).addKeyValue("cause", e.toString()).log("no response");
            }
        }
        return answers;
    }

    private boolean hasFetched(OtherNodes others, SnapshotFetcher fetcher) throws InterruptedException {
        for (MemberClient.Member answer : others.answers().values()) {
            ClusterConfig.Member leader = answer.findLeader();
            if (leader != null && !leader.id().equals(cluster.node())) {
                try {
                    LOG.atInfo().addKeyValue("leader", leader.id()).log("this node has no log: fetching a snapshot");
                    fetcher.fetch(leader.api(), answer.group());
                    return true;
                } catch (IOException e) {
                    LOG.atWarn().addKeyValue("leader", leader.id()).addKeyValue("cause", e.toString())
                            .log("no snapshot is available yet: retrying");
                    return false;
                }
            }
        }
        return false;
    }

    private void logWhyWaiting(OtherNodes others) {
        if (!addressProblem.isEmpty()) {
            log(Level.WARN, addressProblem);
        } else if (!others.noneHasLog()) {
            if (others.allowToTakeSnapshot()) {
                log(Level.INFO,
                        "this node has no log and its cluster already exists: waiting for a snapshot from the leader");
            } else {
                log(Level.WARN, "the cluster was bootstrapped from different data than this node has: "
                        + others.foundations()
                        + ". To join the existing cluster, stop this node, empty its data directory and restart it");
            }
        } else if (!others.haveSameMembers()) {
            log(Level.WARN, "cannot bootstrap the cluster, because cluster.members differs between the nodes: "
                    + others.memberships());
        } else if (!others.haveSameFoundation()) {
            log(Level.WARN,
                    "cannot bootstrap the cluster, because the nodes have different initial data: "
                            + others.foundations()
                            + ". Restore the same backup with the same release on every node, or empty all data directories");
        } else if (standing == Standing.NEW && hasLostItsStore()) {
            log(Level.WARN,
                    "waiting for a node that has the log, because " + lostStore.get().orElse("its store is missing"));
        } else {
            log(Level.INFO, others.silent().isEmpty()
                    ? "waiting until every node is ready to bootstrap the cluster"
                    : "no response from " + others.silent() + ": all nodes must be running to bootstrap a new cluster");
        }
    }

    private void log(Level level, String what) {
        if (!what.equals(logged) || System.nanoTime() - loggedAtNanos > LOG_AGAIN_NANOS) {
            logged = what;
            loggedAtNanos = System.nanoTime();
            LOG.atLevel(level).log(what);
        }
    }
}

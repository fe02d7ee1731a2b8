package io.holdfast.admin.health;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.internal.Durations;
import java.net.URI;
import java.util.List;

/** Checks the response of {@code GET /api/v1/nodes}. The limits for disks are those of the Prometheus alerts. */
public final class NodeChecks {

    /** Several seconds of a busy leader; a healthy follower lags by a few entries. */
    private static final long MAX_LAG_ENTRIES = 5_000;
    private static final long MAX_SYNC_MILLIS = 100;
    private static final long MAX_CLOCK_OFFSET_MILLIS = 2_000;
    private static final int LOG_RESERVES = 2;
    private static final int STORE_RESERVES = 4;
    /** Slow syncs must last this many samples of ten seconds, so that one stall is no finding. */
    private static final int SLOW_SAMPLES = 30;

    private NodeChecks() {
    }

    /** The part of {@link Risk#NODES} that needs no leader. */
    public static void availability(JsonNode cluster, CheckResult.Builder result) {
        JsonNode nodes = cluster.path("nodes");
        if (nodes.isEmpty()) {
            result.incomplete("The server listed no nodes.");
        }
        long spare = nodes.valueStream().filter(node -> node.path("reachable").asBoolean()).count()
                - (nodes.size() / 2 + 1);
        if (cluster.path("clustered").asBoolean() && nodes.size() < 3) {
            result.find("cluster", "With fewer than three members, the failure of one stops the cluster.",
                    "Start a new node with an empty data directory, and add it.",
                    ShellCommand.holdfast("members", "add").variable("NODE_ID").variable("NODE_ADDRESS")
                            .variable("NODE_URL"));
        }
        for (JsonNode node : nodes) {
            if (!node.path("reachable").asBoolean()) {
                result.find(id(node), "The node does not respond. " + margin(spare),
                        "Check its network and start it. If it is lost, replace it with holdfast members.",
                        onHost(node, "systemctl", "start", "holdfast"));
            } else if (node.has("problem")) {
                result.incomplete("Node " + id(node) + " did not report its status.");
            } else {
                replication(node, result);
                clock(node, cluster.path("answeredBy").asText(), result);
                space(node, "log", LOG_RESERVES, result);
                space(node, "store", STORE_RESERVES, result);
            }
        }
    }

    /** Returns whether the responding node is paused, in which case no participant is at fault for a waiting transaction. */
    static boolean findPaused(JsonNode cluster, CheckResult.Builder result) {
        List<String> paused = cluster.path("nodes").valueStream().filter(node -> node.path("paused").asBoolean())
                .map(NodeChecks::id).toList();
        paused.forEach(id -> result.find(id, "The node runs with --paused, and calls no participants while it leads.",
                "Finish the steps under \"After a restore\" in docs/operations/backup.md, then restart it without that setting."));
        boolean isSuspended = paused.contains(cluster.path("answeredBy").asText());
        if (isSuspended) {
            result.incomplete("Waiting transactions are not checked while the server is paused.");
        }
        return isSuspended;
    }

    private static String margin(long spare) {
        if (spare < 0) {
            return "The cluster has no quorum.";
        }
        return spare == 0 ? "One more failure stops the cluster." : "Further failures tolerated: " + spare + ".";
    }

    private static void replication(JsonNode node, CheckResult.Builder result) {
        long lag = node.path("lagEntries").asLong();
        if (!node.path("ready").asBoolean() || lag > MAX_LAG_ENTRIES) {
            result.find(id(node),
                    lag > MAX_LAG_ENTRIES
                            ? "The node is " + lag + " entries behind the leader."
                            : "The node is not ready.",
                    "Unless it is starting or catching up, check its disk and replication port. Its log names the cause.",
                    onHost(node, "journalctl", "--unit=holdfast", "--lines=100"));
        }
    }

    private static void clock(JsonNode node, String reference, CheckResult.Builder result) {
        long offset = node.path("clockOffsetMillis").asLong();
        if (Math.abs(offset) - node.path("clockUncertaintyMillis").asLong() > MAX_CLOCK_OFFSET_MILLIS) {
            result.find(id(node), "The clock is " + Durations.describe(Math.abs(offset))
                    + (offset > 0 ? " ahead of " : " behind ") + reference + ".",
                    "Enable time synchronization on both nodes.", onHost(node, "timedatectl", "set-ntp", "true"));
        } else if (Math.abs(offset) > MAX_CLOCK_OFFSET_MILLIS) {
            result.incomplete("Node " + id(node) + " responded too slowly to compare its clock.");
        }
    }

    private static void space(JsonNode node, String part, int reserves, CheckResult.Builder result) {
        JsonNode free = node.path(part + "FreeBytes");
        long reserved = node.path(part + "ReservedBytes").asLong();
        if (!free.isNumber()) {
            result.incomplete("Node " + id(node) + " did not report the free space of its " + part + ".");
        } else if (free.asLong() / reserves < reserved) {
            result.find(id(node), "The " + part + " has " + (free.asLong() >> 20)
                    + " MiB free. New transactions are rejected below " + (reserved >> 20) + " MiB.",
                    "Free or add disk space; never delete files in the data directory. This command shows the volumes.",
                    onHost(node, "df", "-h"));
        }
    }

    static void syncLatency(JsonNode cluster, JsonNode statistics, CheckResult.Builder result) {
        List<Long> millis = statistics.path("samples").valueStream()
                .map(sample -> sample.path("syncP99Millis").asLong())
                .toList().reversed().stream().limit(SLOW_SAMPLES).toList();
        long slow = millis.stream().filter(one -> one > MAX_SYNC_MILLIS).count();
        if (slow <= SLOW_SAMPLES / 2) {
            if (slow > millis.size() / 2) {
                result.skip(
                        "Durable writes are slow, but have been observed too briefly to tell a stall from a slow disk.");
            }
            return;
        }
        ShellCommand transfer = cluster.path("nodes").valueStream()
                .filter(NodeChecks::canTakeOver).findFirst()
                .map(node -> ShellCommand.holdfast("members", "lead", id(node))).orElse(null);
        result.find(cluster.path("answeredBy").asText("server"),
                "Durable writes took over " + MAX_SYNC_MILLIS + " ms (p99) for most of the last five minutes.",
                "Move the log to a faster disk." + (transfer == null ? "" : " Until then, let another node lead."),
                transfer);
    }

    private static boolean canTakeOver(JsonNode node) {
        return node.path("ready").asBoolean() && !node.path("leader").asBoolean()
                && node.path("lagEntries").asLong() <= MAX_LAG_ENTRIES
                && node.path("syncP99Millis").asLong() <= MAX_SYNC_MILLIS;
    }

    static String id(JsonNode node) {
        return node.path("id").asText();
    }

    private static ShellCommand onHost(JsonNode node, String... words) {
        String host = URI.create(node.path("api").asText()).getHost();
        ShellCommand ssh = host == null
                ? ShellCommand.of("ssh").variable("NODE_HOST")
                : ShellCommand.of("ssh", host.replaceAll("[\\[\\]]", ""));
        return ssh.then("sudo").then(words);
    }
}

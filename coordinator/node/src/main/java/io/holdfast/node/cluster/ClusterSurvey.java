package io.holdfast.node.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.admin.monitoring.Monitoring;
import io.holdfast.auth.AccessToken;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.protocol.Answers;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Collects the status of every member, and compares their clocks and log positions. Thread-safe. */
public final class ClusterSurvey implements Monitoring.Cluster {

    private final ClusterPart cluster;
    private final MemberClient client;
    private final Supplier<CompletableFuture<ObjectNode>> self;

    public ClusterSurvey(ClusterPart cluster, @Nullable AccessToken token,
            Supplier<CompletableFuture<ObjectNode>> self) {
        this.cluster = cluster;
        this.client = new MemberClient(token, cluster.config().trust());
        this.self = self;
    }

    @Override
    public String node() {
        return cluster.config().node();
    }

    @Override
    public long term() {
        return cluster.term().getAsLong();
    }

    @Override
    public CompletableFuture<ObjectNode> nodes() {
        return CompletableFuture.supplyAsync(this::collect, Thread::startVirtualThread);
    }

    private ObjectNode collect() {
        String leaderId = cluster.leader();
        List<ClusterConfig.Member> members = cluster.members().all();
        // The leader is asked first, so that entries written during the survey do not count as lag.
        ObjectNode leader = members.stream().filter(member -> member.id().equals(leaderId)).findAny().map(this::status)
                .orElseGet(Answers::object);
        List<CompletableFuture<ObjectNode>> statuses = members.stream()
                .sorted(Comparator.comparing(ClusterConfig.Member::id))
                .map(member -> CompletableFuture.supplyAsync(
                        () -> member.id().equals(leaderId) ? leader : status(member), Thread::startVirtualThread))
                .toList();
        ObjectNode body = Answers.object().put("clustered", true).put("term", cluster.term().getAsLong())
                .put("answeredBy", cluster.config().node());
        ArrayNode nodes = body.putArray("nodes");
        for (CompletableFuture<ObjectNode> status : statuses) {
            ObjectNode node = status.join();
            if (leader.has("appliedEntry") && node.has("appliedEntry")) {
                node.put("lagEntries",
                        Math.max(0, leader.path("appliedEntry").asLong() - node.path("appliedEntry").asLong()));
            }
            nodes.add(node);
        }
        return body;
    }

    private ObjectNode status(ClusterConfig.Member member) {
        ObjectNode status = member.id().equals(cluster.config().node())
                ? self.get().join().put("clockOffsetMillis", 0).put("clockUncertaintyMillis", 0)
                : fetch(client, member);
        return status.put("id", member.id()).put("api", member.api().toString());
    }

    static ObjectNode fetch(MemberClient client, ClusterConfig.Member member) {
        long sentWallMillis = System.currentTimeMillis();
        long sentNanos = System.nanoTime();
        try {
            HttpResponse<String> response = client.get(member.api(), Monitoring.NODE_PATH);
            long halfTripMillis = (System.nanoTime() - sentNanos) / 2_000_000;
            if (response.statusCode() != HttpStatus.OK.code()) {
                return problem(true, "it responded with status " + response.statusCode());
            }
            if (!(Answers.JSON.readTree(response.body()) instanceof ObjectNode status)
                    || !status.path("id").asText().equals(member.id())) {
                return problem(false, "another server responds at its address");
            }
            long wallMillis = Instant.parse(status.path("time").asText()).toEpochMilli();
            // Both clock readings and the round trip are rounded down.
            return status.put("clockOffsetMillis", wallMillis - sentWallMillis - halfTripMillis)
                    .put("clockUncertaintyMillis", halfTripMillis + 2);
        } catch (JsonProcessingException | DateTimeException e) {
            return problem(false, "its response is not a node status");
        } catch (IOException e) {
            return problem(false, "it does not respond");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    private static ObjectNode problem(boolean isReachable, String text) {
        return Answers.object().put("reachable", isReachable).put("problem", text);
    }

    @Override
    public void close() {
        client.close();
    }
}

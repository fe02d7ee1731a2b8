package io.holdfast.node.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.holdfast.admission.settings.Reservations;
import io.holdfast.admission.settings.SettingsCopy;
import io.holdfast.auth.AccessToken;
import io.holdfast.config.ConfigException;
import io.holdfast.config.tls.Trust;
import io.holdfast.engine.group.GroupId;
import io.holdfast.ingress.rest.SettingsEndpoints;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.protocol.Answers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Asks another node for its state and for a snapshot. For one thread, which it blocks. */
public final class MemberClient implements AutoCloseable {

    /** Names the newest core version that a node knows. */
    static final String CORE_VERSION = "coreVersion";
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(3);
    /** Time limit until the first byte of a snapshot. */
    private static final Duration BEGIN_LIMIT = Duration.ofSeconds(60);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);
    /** Longer than a change of members may take. */
    private static final Duration CHANGE_LIMIT = Duration.ofSeconds(45);
    private static final long STALL_MILLIS = 30_000;
    private static final int OK = 200;
    private static final int SHOWN_BYTES = 500;

    private final HttpClient http;
    private final @Nullable AccessToken token;

    /**
     * @param token for the other node; null for none
     * @param trust the authorities to trust for its certificate; null for Java's defaults
     */
    public MemberClient(@Nullable AccessToken token, @Nullable X509TrustManager trust) {
        this.token = token;
        this.http = http(trust, CONNECT_LIMIT);
    }

    static HttpClient http(@Nullable X509TrustManager trust, Duration connectLimit) {
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectLimit);
        if (trust != null) {
            builder.sslContext(Trust.context(trust));
        }
        return builder.build();
    }

    /**
     * @param api           address of the other node
     * @param self          this node: a leader sends its store only to members and to nodes that can become members
     * @param group         the group of both nodes
     * @param to            receives the snapshot
     * @param withMark      whether this node has no log
     * @param keepFreeBytes space that stays free on the disk of this node
     * @throws IOException if there is none, or the transfer is interrupted
     */
    public ReceivedSnapshot fetch(URI api, ClusterConfig.Member self, GroupId group, boolean withMark,
            IncomingSnapshot to,
            long keepFreeBytes) throws IOException, InterruptedException {
        String path = ClusterEndpoints.SNAPSHOT + (withMark ? "?" + ClusterEndpoints.WITH_MARK + "=true" : "");
        HttpRequest.Builder request = HttpRequest.newBuilder(api.resolve(path)).timeout(BEGIN_LIMIT).GET()
                .header(ClusterEndpoints.ASKING.toString(), self.text());
        if (group.isKnown()) {
            request.header(GroupHeaders.GROUP.toString(), group.value().toString());
        }
        HttpResponse<InputStream> response = http.send(authorized(request),
                HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream body = new StallGuard(response.body(), STALL_MILLIS)) {
            if (response.statusCode() != OK) {
                throw new IOException(api + " has no snapshot for this node: " + response.statusCode() + " "
                        + new String(body.readNBytes(SHOWN_BYTES), StandardCharsets.UTF_8));
            }
            String sent = response.headers().firstValue(GroupHeaders.GROUP.toString()).orElse("none");
            if (group.isKnown() && !sent.equals(group.value().toString())) {
                throw new IOException(api + " sent a snapshot of cluster " + sent + ", not of " + group);
            }
            ReceivedSnapshot received = to.receive(body, keepFreeBytes);
            if (withMark && received.mark() == null) {
                throw new IOException(api + " sent a snapshot without a log position");
            }
            return received;
        }
    }

    /**
     * What another node reports about itself and its group.
     *
     * @param leader     the leader that it knows; null for none
     * @param members    the members that it knows
     * @param foundation the backup with which it can found a group, or has founded it; null for none
     * @param group      the group to which it belongs, or which it would found
     * @param coreVersion the newest core version that it knows
     */
    public record Member(String node, Standing standing, @Nullable String leader, List<ClusterConfig.Member> members,
            @Nullable Foundation foundation, GroupId group, int coreVersion) {

        /** The leader that it knows, with its addresses; null for none. */
        ClusterConfig.@Nullable Member findLeader() {
            return members.stream().filter(member -> member.id().equals(leader)).findFirst().orElse(null);
        }
    }

    /** @throws IOException if the node does not answer, or is a single server */
    public Member ask(URI api) throws IOException, InterruptedException {
        HttpResponse<String> response = get(api, ClusterEndpoints.MEMBERS);
        JsonNode body = Answers.JSON.readTree(response.body());
        if (response.statusCode() != OK || !body.path("node").isTextual()) {
            throw new IOException(api + " is not a cluster node: status " + response.statusCode());
        }
        JsonNode group = body.path("group");
        if (group.isMissingNode()) {
            throw new IOException(
                    api + " runs a release without cluster IDs, which cannot share a cluster with this one");
        }
        try {
            return new Member(body.path("node").asText(), Standing.ofWire(body.path("standing").asText()),
                    body.path("leader").asText(null),
                    body.path("members").valueStream().map(MemberClient::member).toList(),
                    foundation(body.path("foundation")), group.isNull() ? GroupId.NONE : GroupId.parse(group.asText()),
                    body.path(CORE_VERSION).asInt());
        } catch (IllegalArgumentException | ConfigException e) {
            throw new IOException(api + ": " + e.getMessage(), e);
        }
    }

    /**
     * Sends a GET request with this node's token. Thread-safe.
     *
     * @throws IOException if the node does not respond in time
     */
    public HttpResponse<String> get(URI api, String path) throws IOException, InterruptedException {
        return answer(authorized(HttpRequest.newBuilder(api.resolve(path)).timeout(ANSWER_LIMIT)));
    }

    /**
     * Sends a POST request with this node's token, and returns the response. Thread-safe.
     *
     * @throws IOException if the node does not respond in time, or refuses
     */
    public JsonNode post(URI api, String path, JsonNode body) throws IOException, InterruptedException {
        HttpResponse<String> response = answer(
                authorized(HttpRequest.newBuilder(api.resolve(path)).timeout(ANSWER_LIMIT)
                        .POST(HttpRequest.BodyPublishers.ofString(body.toString()))));
        if (response.statusCode() != OK) {
            throw new IOException(api + " refuses " + path + ": status " + response.statusCode());
        }
        return Answers.JSON.readTree(response.body());
    }

    record NodeSettings(SettingsCopy copy, Reservations reservations) {}

    /** @throws IOException if the node does not respond, or has no settings */
    NodeSettings settings(URI api) throws IOException, InterruptedException {
        HttpResponse<String> response = get(api, SettingsEndpoints.COPY_PATH);
        JsonNode body = Answers.JSON.readTree(response.body());
        if (response.statusCode() != OK || !body.path("text").isTextual()) {
            throw new IOException(api + " has no settings: status " + response.statusCode());
        }
        return new NodeSettings(
                new SettingsCopy(body.path("text").asText(), Instant.ofEpochMilli(body.path("readAtMillis").asLong())),
                Reservations.fromJson(body.path("reservations")));
    }

    private static @Nullable Foundation foundation(JsonNode said) {
        return said.isObject() ? new Foundation(said.path("backup").asText(), said.path("cut").asLong()) : null;
    }

    /** @throws ConfigException if the object describes no member */
    static ClusterConfig.Member member(JsonNode json) {
        return ClusterConfig.Member
                .parse(json.path("id").asText() + " " + json.path("log").asText() + " " + json.path("api").asText());
    }

    /**
     * Asks the leader to remove a member.
     *
     * @return the answer of the leader
     * @throws IOException if there was no answer
     */
    public AggregatedHttpResponse remove(URI leader, String id) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest
                .newBuilder(leader.resolve(MemberEndpoints.PATH + "/" + id)).timeout(CHANGE_LIMIT).DELETE();
        HttpResponse<byte[]> response = http.send(authorized(request), HttpResponse.BodyHandlers.ofByteArray());
        return AggregatedHttpResponse.of(HttpStatus.valueOf(response.statusCode()), MediaType.JSON,
                HttpData.wrap(response.body()));
    }

    /** The request's own time limit ends with the response headers, so the whole answer needs another one. */
    private HttpResponse<String> answer(HttpRequest request) throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<String>> sent = http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
        try {
            return sent.get(2 * ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            sent.cancel(true);
            throw new IOException("no response from " + request.uri() + ": " + e, e);
        }
    }

    private HttpRequest authorized(HttpRequest.Builder request) {
        if (token != null) {
            request.header("Authorization", token.bearer());
        }
        return request.build();
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}

package io.holdfast.node.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.auth.AccessToken;
import io.holdfast.engine.group.GroupId;
import io.holdfast.protocol.Answers;
import io.holdfast.raft.MemberProgress;
import io.holdfast.runtime.Leadership;
import io.holdfast.runtime.Readiness;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of the group. Only the leader knows it, so the other nodes ask the leader. Thread-safe, and never blocks. */
public final class GroupView implements AutoCloseable {

    /** Asks a node for its own state only. */
    static final String OWN = "own";
    private static final Logger LOG = LoggerFactory.getLogger(GroupView.class);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);
    /** For the question whether requests are served: short enough for the caller, and long enough for an election, which is no failure. */
    private static final long SERVE_WAIT_MILLIS = 1_500;
    private static final long ASK_AGAIN_MILLIS = 100;
    /** Under load, a healthy follower always lacks the latest entries. Ratis gives a new member its vote within the same distance. */
    private static final long MAX_MISSING_ENTRIES = 1_000;
    private static final int OK = 200;
    private static final int UNAUTHENTICATED = 401;

    private final String node;
    private final Leadership leadership;
    private final Supplier<NodeReport> own;
    private final Supplier<GroupId> group;
    private final @Nullable AccessToken token;
    private final HttpClient http;
    private final long serveWaitMillis;
    private volatile boolean refused;
    /** The last question; callers that ask the same in the meantime share its answer. */
    private @Nullable Question last;

    private record Question(URI api, CompletableFuture<NodeReport> answer) {}

    /**
     * @param node  the id of this node
     * @param own   the state of this node
     * @param group the group of this node
     * @param token for other nodes; null for none
     * @param trust the authorities to trust for their certificates; null for Java's defaults
     */
    public GroupView(String node, Leadership leadership, Supplier<NodeReport> own, Supplier<GroupId> group,
            @Nullable AccessToken token, @Nullable X509TrustManager trust) {
        this(node, leadership, own, group, token, trust, SERVE_WAIT_MILLIS);
    }

    /** @param serveWaitMillis how long a question whether requests are served may wait for a leader */
    GroupView(String node, Leadership leadership, Supplier<NodeReport> own, Supplier<GroupId> group,
            @Nullable AccessToken token,
            @Nullable X509TrustManager trust, long serveWaitMillis) {
        this.node = node;
        this.group = group;
        this.serveWaitMillis = serveWaitMillis;
        this.leadership = leadership;
        this.own = own;
        this.token = token;
        this.http = MemberClient.http(trust, ANSWER_LIMIT);
    }

    /** The state of this node. */
    NodeReport own() {
        return own.get();
    }

    /** The progress of each member, as the leader knows it; empty if no leader answers within a second. */
    CompletableFuture<List<MemberProgress>> progress() {
        return switch (leadership.place()) {
            case Leadership.Place.Here here -> CompletableFuture.completedFuture(own.get().progress());
            case Leadership.Place.There there ->
                ask(there.api()).handle((report, failure) -> report == null ? List.of() : report.progress());
            case Leadership.Place.Nowhere nowhere -> CompletableFuture.completedFuture(List.of());
        };
    }

    /** Whether a request that comes to this node now would be served, and the node counts for the quorum. Waits a moment for both. */
    public CompletableFuture<Readiness> serves() {
        CompletableFuture<Readiness> answer = new CompletableFuture<>();
        AtomicReference<Readiness> latest = new AtomicReference<>(Readiness.NO_LEADER);
        look(answer, latest);
        return answer.orTimeout(serveWaitMillis, TimeUnit.MILLISECONDS).exceptionally(timeout -> latest.get());
    }

    private void look(CompletableFuture<Readiness> answer, AtomicReference<Readiness> latest) {
        CompletableFuture<Readiness> now = switch (leadership.place()) {
            case Leadership.Place.Here here ->
                CompletableFuture.completedFuture(own.get().serves() ? Readiness.READY : Readiness.NO_LEADER);
            case Leadership.Place.There there -> ask(there.api())
                    .handle((report,
                            failure) -> report != null && report.serves() ? asFollowerOf(report) : Readiness.NO_LEADER);
            case Leadership.Place.Nowhere nowhere -> CompletableFuture.completedFuture(Readiness.NO_LEADER);
        };
        var unused = now.thenAccept(readiness -> {
            latest.set(readiness);
            if (readiness == Readiness.READY) {
                answer.complete(readiness);
            } else if (!answer.isDone()) {
                Executor later = CompletableFuture.delayedExecutor(ASK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
                later.execute(() -> look(answer, latest));
            }
        });
    }

    /** A leader lists only voting members. The list is empty if it has lost the leadership while it answered. */
    private Readiness asFollowerOf(NodeReport leader) {
        boolean isCaughtUp = leader.progress().stream().anyMatch(member -> member.id().equals(node) && member.isUp()
                && member.missingEntries() != MemberProgress.UNKNOWN && member.missingEntries() <= MAX_MISSING_ENTRIES);
        return isCaughtUp || leader.progress().isEmpty() ? Readiness.READY : Readiness.CATCHING_UP;
    }

    /** The state of another node; fails if it does not answer within a second. */
    public CompletableFuture<NodeReport> ask(URI api) {
        synchronized (this) {
            Question asked = last;
            if (asked != null && asked.api.equals(api) && !asked.answer.isDone()) {
                return asked.answer.copy();
            }
            HttpRequest.Builder request = HttpRequest
                    .newBuilder(api.resolve(ClusterEndpoints.MEMBERS + "?" + OWN + "=true")).timeout(ANSWER_LIMIT);
            if (token != null) {
                request.header("Authorization", token.bearer());
            }
            CompletableFuture<HttpResponse<String>> sent = http.sendAsync(request.build(),
                    HttpResponse.BodyHandlers.ofString());
            // The request's own time limit ends with the response headers.
            CompletableFuture<NodeReport> answer = sent.thenApply(this::read)
                    .orTimeout(2 * ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            last = new Question(api, answer);
            return answer.copy();
        }
    }

    private NodeReport read(HttpResponse<String> response) {
        sayWhetherRefused(response);
        if (response.statusCode() != OK) {
            throw new CompletionException(
                    new IOException(response.uri() + " responded with status " + response.statusCode()));
        }
        try {
            JsonNode body = Answers.JSON.readTree(response.body());
            String other = body.path("group").asText("");
            GroupId known = group.get();
            if (known.isKnown() && !other.isEmpty() && !other.equals(known.value().toString())) {
                throw new IOException(response.uri() + " belongs to cluster " + other + ", not to " + known);
            }
            return NodeReport.read(body);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** Clients of this node send its token too, so the node is not ready while another node refuses it. */
    private void sayWhetherRefused(HttpResponse<String> response) {
        boolean isRefused = response.statusCode() == UNAUTHENTICATED;
        if (isRefused != refused) {
            refused = isRefused;
            if (isRefused) {
                LOG.atError().addKeyValue("leader", response.uri().getAuthority())
                        .log("another node rejects this node's token: configure the same tokens on all nodes");
            } else {
                LOG.atInfo().addKeyValue("leader", response.uri().getAuthority())
                        .log("the other nodes accept this node's token again");
            }
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}

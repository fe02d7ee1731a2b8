package io.holdfast.node.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.holdfast.auth.AccessToken;
import io.holdfast.config.ConfigException;
import io.holdfast.engine.group.GroupId;
import io.holdfast.ingress.http.AuditFilter;
import io.holdfast.ingress.http.InFlightRequests;
import io.holdfast.ingress.http.RequestBodies;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.protocol.Answers;
import io.holdfast.raft.MembersRefused;
import io.holdfast.raft.RaftSettings;
import io.holdfast.runtime.Leadership;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code POST /api/v1/cluster/members} adds a node that has started and waits to be added. {@code DELETE} removes a member, and
 * {@code POST} to its {@code lead} makes it the leader. The leader does all of this; to remove itself it first hands over the leadership,
 * and passes the order on to the new leader.
 */
public final class MemberEndpoints {

    static final String PATH = "/api/v1/cluster/members";
    private static final Logger LOG = LoggerFactory.getLogger(MemberEndpoints.class);
    private static final String ALLOWED = "{\"id\": \"n4\", \"log\": \"10.0.0.4:36791\", \"api\": \"http://10.0.0.4:36789\"}";
    /** The new node may still be fetching its first snapshot. */
    private static final long NEW_NODE_MILLIS = 15_000;
    private static final long ASK_AGAIN_MILLIS = 300;
    private static final long ASK_SERVING_MILLIS = 50;
    private static final long OTHER_LEADER_MILLIS = 5_000;

    private final @Nullable AccessToken token;
    private final @Nullable X509TrustManager trust;
    private volatile @Nullable ClusterPart group;

    /**
     * @param token of the group; null for none
     * @param trust the authorities to trust for the certificates of other nodes; null for Java's defaults
     */
    public MemberEndpoints(@Nullable AccessToken token, @Nullable X509TrustManager trust) {
        this.token = token;
        this.trust = trust;
    }

    /** Makes this node part of a group. */
    public void begin(ClusterPart part) {
        group = part;
    }

    public void bind(ServerBuilder server, InFlightRequests traffic, RequestBodies bodies, ServerMetrics metrics) {
        server.service(Route.builder().path(PATH).methods(HttpMethod.POST).build(),
                metrics.measured("cluster_member_add",
                        (context, request) -> HttpResponse.of(bodies.receive(context, request)
                                .thenCompose(
                                        whole -> onThread(context, part -> add(part, context, whole.contentUtf8())))))
                        .decorate(traffic));
        server.service(Route.builder().path(PATH + "/{id}").methods(HttpMethod.DELETE).build(),
                metrics.measured("cluster_member_remove",
                        (context, request) -> HttpResponse.of(onThread(context,
                                part -> remove(part, String.valueOf(context.pathParam("id"))))))
                        .decorate(traffic));
        server.service(Route.builder().path(PATH + "/{id}/lead").methods(HttpMethod.POST).build(),
                metrics.measured("cluster_member_lead",
                        (context, request) -> HttpResponse.of(onThread(context,
                                part -> lead(part, String.valueOf(context.pathParam("id"))))))
                        .decorate(traffic));
    }

    private interface Order {
        AggregatedHttpResponse carryOut(ClusterPart part) throws InterruptedException;
    }

    /** Each order waits for other nodes, and there are few of them. */
    private CompletableFuture<HttpResponse> onThread(ServiceRequestContext context, Order order) {
        ClusterPart part = group;
        if (part == null) {
            return CompletableFuture.completedFuture(ClusterEndpoints.alone());
        }
        context.clearRequestTimeout();
        CompletableFuture<HttpResponse> answer = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("holdfast-members").start(() -> {
            try {
                answer.complete(order.carryOut(part).toHttpResponse());
            } catch (InterruptedException | RuntimeException e) {
                LOG.atError().setCause(e).log("a membership command failed");
                answer.complete(unknown("the command failed: " + e).toHttpResponse());
            }
        });
        return answer;
    }

    private AggregatedHttpResponse add(ClusterPart part, ServiceRequestContext context, String body)
            throws InterruptedException {
        ClusterConfig.Member added;
        try {
            added = MemberClient.member(Answers.JSON.readTree(body));
        } catch (JsonProcessingException | ConfigException e) {
            return Answers.error(ErrorCode.INVALID, "invalid member", ALLOWED);
        }
        AuditFilter.concerns(context, "member " + added.text());
        boolean isKnown = part.members().all().stream().anyMatch(
                member -> member.id().equals(added.id()) || member.log().equals(added.log())
                        || member.api().equals(added.api()));
        if (!isKnown) {
            String problem = awaitNewNode(part.group().get(), added);
            if (!problem.isEmpty()) {
                return Answers.error(HttpStatus.CONFLICT, "member_unreachable", problem, null);
            }
        }
        LOG.atInfo().addKeyValue("member", added.text()).log("received a command to add a member");
        return answer(part.changes().add(added));
    }

    /** Why the node cannot be added yet; empty if it can. */
    private String awaitNewNode(GroupId group, ClusterConfig.Member added) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(NEW_NODE_MILLIS);
        try (MemberClient client = new MemberClient(token, trust)) {
            while (true) {
                String problem;
                try {
                    MemberClient.Member found = client.ask(added.api());
                    if (!found.node().equals(added.id())) {
                        return "the node at " + added.api() + " is " + found.node() + ", not " + added.id();
                    }
                    if (found.standing().hasLog() && !found.group().equals(group)) {
                        return added.id() + " belongs to cluster " + found.group() + ", not to " + group
                                + ": start it with an empty data directory and this cluster's members";
                    }
                    if (found.standing() == Standing.APPLICANT) {
                        return "";
                    }
                    // A node that has just begun its log considers itself a member until the log lists the members.
                    problem = found.standing().hasLog()
                            ? added.id() + " is not an applicant yet: repeat the command once it has started. If it was"
                                    + " a member before, start it with an empty data directory"
                            : added.id() + " has no log yet: see its log output for the reason";
                } catch (IOException e) {
                    return added.id() + " does not respond at " + added.api()
                            + ": start it first, with an empty data directory and with cluster.members listing it and"
                            + " the current members (" + e.getMessage() + ")";
                }
                if (System.nanoTime() - giveUpAtNanos > 0) {
                    return problem;
                }
                Thread.sleep(ASK_AGAIN_MILLIS);
            }
        }
    }

    private AggregatedHttpResponse remove(ClusterPart part, String id) throws InterruptedException {
        LOG.atInfo().addKeyValue("member", id).log("received a command to remove a member");
        CompletableFuture<List<RaftSettings.Peer>> change = part.changes().remove(id);
        return isOfLeader(change) ? removeSelf(part) : answer(change);
    }

    private static boolean isOfLeader(CompletableFuture<List<RaftSettings.Peer>> change) throws InterruptedException {
        try {
            change.get();
            return false;
        } catch (ExecutionException e) {
            return e.getCause() instanceof MembersRefused refused && refused.reason() == MembersRefused.Reason.LEADS;
        }
    }

    private AggregatedHttpResponse removeSelf(ClusterPart part) throws InterruptedException {
        String self = part.config().node();
        part.changes().handOver();
        long giveUpAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(OTHER_LEADER_MILLIS);
        while (System.nanoTime() - giveUpAtNanos < 0) {
            CompletableFuture<Void> change = part.leadership().change();
            if (part.leadership().place() instanceof Leadership.Place.There there) {
                try (MemberClient client = new MemberClient(token, trust)) {
                    return client.remove(there.api(), self);
                } catch (IOException e) {
                    return unknown("the new leader, node " + there.node() + ", did not respond: " + e.getMessage());
                }
            }
            try {
                change.get(ASK_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException e) {
                // Looks again.
            }
        }
        return Answers.error(ErrorCode.NO_LEADER,
                self + " is the leader and could not transfer leadership: nothing was changed",
                null);
    }

    /** A leader without space for new transactions would hand the leadership back at once, unless all nodes lack space. */
    private AggregatedHttpResponse lead(ClusterPart part, String id) throws InterruptedException {
        Optional<ClusterConfig.Member> found = part.members().find(id);
        if (found.isEmpty()) {
            return refusal(new MembersRefused(MembersRefused.Reason.UNKNOWN_MEMBER,
                    "unknown member " + id + "; the members are " + CurrentMembers.text(part.members().all())));
        }
        ClusterConfig.Member next = found.get();
        if (!id.equals(part.config().node())) {
            LOG.atInfo().addKeyValue("member", id).log("received a command to transfer leadership");
            try {
                if (!part.view().ask(next.api()).get().hasRoom() && part.view().own().hasRoom()) {
                    return Answers.error(HttpStatus.CONFLICT, "member_full",
                            id + " has no disk space for new transactions: free up space on that node first", null);
                }
                part.changes().lead(id).get();
            } catch (ExecutionException e) {
                return refusal(e.getCause() instanceof MembersRefused refused
                        ? refused
                        : new MembersRefused(MembersRefused.Reason.NOT_REACHED,
                                id + " does not respond at " + next.api() + ": " + e.getCause()));
            }
            if (!awaitServing(part, next)) {
                return unknown(id + " was elected, but is not accepting requests yet");
            }
        }
        return Answers.json(HttpStatus.OK, Answers.object().put("leader", id));
    }

    private static boolean awaitServing(ClusterPart part, ClusterConfig.Member next) throws InterruptedException {
        long giveUpAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(OTHER_LEADER_MILLIS);
        while (System.nanoTime() - giveUpAtNanos < 0) {
            try {
                if (part.view().ask(next.api()).get().serves()) {
                    return true;
                }
            } catch (ExecutionException e) {
                // Asks again.
            }
            Thread.sleep(ASK_SERVING_MILLIS);
        }
        return false;
    }

    private static AggregatedHttpResponse answer(CompletableFuture<List<RaftSettings.Peer>> change)
            throws InterruptedException {
        try {
            ObjectNode body = Answers.object();
            ArrayNode members = body.putArray("members");
            change.get().forEach(peer -> members.addObject().put("id", peer.id()).put("log", peer.address())
                    .put("api", peer.api()));
            return Answers.json(HttpStatus.OK, body);
        } catch (ExecutionException e) {
            return e.getCause() instanceof MembersRefused refused
                    ? refusal(refused)
                    : unknown(String.valueOf(e.getCause()));
        }
    }

    private static AggregatedHttpResponse refusal(MembersRefused refused) {
        String why = String.valueOf(refused.getMessage());
        return switch (refused.reason()) {
            case NO_LEADER, LEADS ->
                Answers.error(ErrorCode.NO_LEADER, why + ": the request had no effect and can be retried", null);
            case UNKNOWN_OUTCOME -> unknown(why);
            case UNDER_WAY -> Answers.error(HttpStatus.CONFLICT, "change_under_way", why, null);
            case DUPLICATE -> Answers.error(HttpStatus.CONFLICT, "member_exists", why, null);
            case UNKNOWN_MEMBER -> Answers.error(HttpStatus.NOT_FOUND, "no_such_member", why, null);
            case LAST_MEMBER -> Answers.error(HttpStatus.CONFLICT, "last_member", why, null);
            case TOO_MANY -> Answers.error(HttpStatus.CONFLICT, "too_many_members", why, null);
            case NO_MAJORITY -> Answers.error(HttpStatus.CONFLICT, "no_majority", why, null);
            case NOT_REACHED -> Answers.error(HttpStatus.CONFLICT, "member_unreachable", why, null);
        };
    }

    private static AggregatedHttpResponse unknown(String why) {
        return Answers.error(ErrorCode.UNKNOWN_OUTCOME,
                why + ": check the member list and repeat the command if necessary",
                null);
    }
}

package io.holdfast.node.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.config.ConfigException;
import io.holdfast.core.Core;
import io.holdfast.engine.StorageException;
import io.holdfast.engine.group.GroupId;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.node.config.ClusterConfig;
import io.holdfast.protocol.Answers;
import io.netty.util.AsciiString;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows the members and the leader of the group. Sends a snapshot of the store to a node that cannot catch up by the log. */
public final class ClusterEndpoints {

    static final String MEMBERS = "/api/v1/cluster";
    static final String SNAPSHOT = "/api/v1/cluster/cut";
    /** Whether the asking node has no log. */
    static final String WITH_MARK = "withMark";
    /** The node that asks for a snapshot, as in a configuration. */
    static final AsciiString ASKING = AsciiString.cached("holdfast-asking");
    private static final Logger LOG = LoggerFactory.getLogger(ClusterEndpoints.class);
    private static final int PIECE_BYTES = 256 << 10;
    /** A node that reads nothing for so long is dropped, so that others can be served. */
    private static final long STALL_SECONDS = 60;

    private final AtomicBoolean busy = new AtomicBoolean();
    private volatile @Nullable ClusterPart group;

    /** Makes this node part of a group. */
    public void begin(ClusterPart part) {
        group = part;
    }

    public void bind(ServerBuilder server, ServerMetrics metrics) {
        server.service(Route.builder().path(MEMBERS).methods(HttpMethod.GET).build(),
                metrics.measured("cluster", (context, request) -> members()));
        server.service(Route.builder().path(SNAPSHOT).methods(HttpMethod.GET).build(),
                metrics.measured("cluster_cut", (context, request) -> snapshot(context)));
    }

    private HttpResponse members() {
        ClusterPart known = group;
        if (known == null) {
            return alone();
        }
        ObjectNode body = Answers.object().put("node", known.config().node())
                .put("standing", known.standing().get().wireName()).put(MemberClient.CORE_VERSION, Core.VERSION);
        body.put("leader", known.leader());
        GroupId id = known.group().get();
        body.put("group", id.isKnown() ? id.value().toString() : null);
        Foundation foundation = known.foundation().get();
        if (foundation == null) {
            body.putNull("foundation");
        } else {
            body.putObject("foundation").put("backup", foundation.backup()).put("cut", foundation.snapshot());
        }
        body.put("term", known.term().getAsLong());
        ArrayNode members = body.putArray("members");
        NodeReport own = known.view().own();
        own.writeTo(body);
        boolean asksNobody = Boolean.parseBoolean(ServiceRequestContext.current().queryParam(GroupView.OWN));
        return HttpResponse.of((asksNobody
                ? CompletableFuture.completedFuture(own.progress())
                : known.view().progress()).thenApply(progress -> {
                    known.members().all().forEach(member -> NodeReport.write(progress, member.id(),
                            members.addObject().put("id", member.id()).put("log", member.log())
                                    .put("api", member.api().toString())));
                    return Answers.response(HttpStatus.OK, body);
                }));
    }

    static HttpResponse alone() {
        return Answers.error(HttpStatus.NOT_FOUND, "no_cluster",
                "this is a standalone server: cluster.node and cluster.members are not configured", null)
                .toHttpResponse();
    }

    private HttpResponse snapshot(ServiceRequestContext context) {
        ClusterPart known = group;
        if (known == null) {
            return alone();
        }
        boolean withMark = Boolean.parseBoolean(context.queryParam(WITH_MARK));
        String foreign = foreign(known, context.request().headers(), withMark);
        if (foreign != null) {
            LOG.atWarn().addKeyValue("from", context.remoteAddress()).log("rejected a snapshot request: " + foreign);
            return Answers.error(HttpStatus.CONFLICT, "wrong_group", foreign, null).toHttpResponse();
        }
        if (!busy.compareAndSet(false, true)) {
            return Answers
                    .error(HttpStatus.SERVICE_UNAVAILABLE, "cut_busy",
                            "a snapshot transfer to another node is in progress", null)
                    .toHttpResponse();
        }
        // The transfer takes as long as the network needs; the client closes the connection if it no longer wants the snapshot.
        context.clearRequestTimeout();
        CompletableFuture<HttpResponse> answer = new CompletableFuture<>();
        Thread.ofPlatform().daemon().name("holdfast-cut-sender").start(() -> {
            try {
                send(known.snapshots(), known.group().get(), withMark, answer);
            } finally {
                busy.set(false);
            }
        });
        return HttpResponse.of(answer);
    }

    /** Why a node must not get the store of this group; null if it may. */
    private static @Nullable String foreign(ClusterPart part, RequestHeaders request, boolean withMark) {
        GroupId group = part.group().get();
        String asking = request.get(ASKING);
        if (asking == null) {
            return group.isKnown()
                    ? "a node without an ID requested a snapshot of cluster " + group
                            + ": it belongs to another cluster"
                    : null;
        }
        try {
            ClusterConfig.Member asks = ClusterConfig.Member.parse(asking);
            ClusterConfig.Member namesake = part.members().find(asks.id()).orElse(asks);
            if (ForeignGroup.isElsewhere(namesake, asks)) {
                return "node " + asks.id() + " of cluster " + group + " is at " + namesake.log()
                        + ", but the requesting node is at " + asks.log();
            }
            String said = request.get(GroupHeaders.GROUP);
            // A member with a log may have missed the entry that gave its group an id.
            boolean mayNotKnow = said == null && !withMark;
            return !group.isKnown() || mayNotKnow || group.value().toString().equals(said)
                    ? null
                    : "node " + asks.id() + " of cluster " + (said == null ? GroupId.NONE : said)
                            + " requested a snapshot of cluster " + group;
        } catch (ConfigException e) {
            return e.getMessage();
        }
    }

    private static void send(SnapshotSource snapshots, GroupId group, boolean withMark,
            CompletableFuture<HttpResponse> answer) {
        OfferedSnapshot offered;
        try {
            offered = snapshots.take(withMark);
        } catch (IOException | InterruptedException | RuntimeException e) {
            answer.complete(Answers.error(HttpStatus.SERVICE_UNAVAILABLE, "no_cut",
                    "cannot create a snapshot: " + e.getMessage(), null).toHttpResponse());
            return;
        }
        HttpResponseWriter writer = HttpResponse.streaming();
        writer.write(ResponseHeaders.of(HttpStatus.OK, "content-type", MediaType.OCTET_STREAM, GroupHeaders.GROUP,
                group.value().toString()));
        answer.complete(writer);
        try {
            OutputStream out = new BufferedOutputStream(new ToResponse(writer), PIECE_BYTES);
            SnapshotArchive.write(offered, out);
            out.flush();
            writer.close();
            LOG.atInfo().addKeyValue("sequence", offered.snapshot().sequence())
                    .log("sent a snapshot to another node");
        } catch (IOException | RuntimeException e) {
            writer.close(e);
            LOG.atWarn().setCause(e).log("a snapshot transfer was interrupted");
        } finally {
            try {
                snapshots.drop();
            } catch (StorageException e) {
                LOG.atWarn().setCause(e).log("cannot delete a snapshot that was created for another node");
            }
        }
    }

    /** Sends each piece only after the previous one was taken: a store does not fit into memory. */
    private static final class ToResponse extends OutputStream {
        private final HttpResponseWriter writer;

        ToResponse(HttpResponseWriter writer) {
            this.writer = writer;
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[]{(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (!writer.tryWrite(HttpData.copyOf(bytes, offset, length))) {
                throw new IOException("the other node closed the connection");
            }
            try {
                writer.whenConsumed().get(STALL_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException("the other node closed the connection or is unresponsive", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
    }
}

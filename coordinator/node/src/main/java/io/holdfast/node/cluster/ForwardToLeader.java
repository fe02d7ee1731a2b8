package io.holdfast.node.cluster;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.ClientFactoryBuilder;
import com.linecorp.armeria.client.UnprocessedRequestException;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.common.stream.StreamMessage;
import com.linecorp.armeria.common.util.Exceptions;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.access.Session;
import io.holdfast.api.ErrorCode;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.engine.group.GroupId;
import io.holdfast.ingress.grpc.WorkerService;
import io.holdfast.ingress.http.InFlightRequests;
import io.holdfast.ingress.http.RequestBodies;
import io.holdfast.ingress.http.RequestEnd;
import io.holdfast.ingress.http.RequestFilter;
import io.holdfast.ingress.http.RequestMemory;
import io.holdfast.ingress.rest.SettingsEndpoints;
import io.holdfast.ingress.rest.WorkerEndpoints;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.GrpcRefusal;
import io.holdfast.rpc.dtm.DtmGrpc;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.runtime.Leadership;
import io.netty.channel.Channel;
import io.netty.util.AsciiString;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Any node accepts any request: it forwards the request to the leader and returns the answer. While there is no leader, requests wait for a
 * while. The answer may be lost because the connection is half-open, or because the node leads no more. Then the request is sent once more
 * if it is safe to repeat. Otherwise, or if the second answer is lost too, the outcome is unknown. Thread-safe.
 */
public final class ForwardToLeader implements RequestFilter {

    /** Names the node that forwarded a request: the receiver answers it itself and never forwards it again. */
    static final AsciiString FORWARDED_BY = AccessPolicy.FORWARDED_BY;

    /** Marks the refusal of a forwarded request by a node that does not lead. The sender forwards the request again. */
    private static final AsciiString NOT_LEADER = HttpHeaderNames.of("holdfast-not-leader");

    private static final String API = "/api/";
    private static final String GRPC = "/holdfast.";
    private static final String DTM_GRPC = "/" + DtmGrpc.SERVICE_NAME + "/";
    private static final String STREAM = "/" + CoordinatorGrpc.getConnectMethod().getFullMethodName();
    private static final String GRPC_STATUS = "grpc-status";
    private static final String GRPC_EXHAUSTED = "8";
    private static final String GRPC_UNAVAILABLE = "14";
    /** Requests that each node answers for itself. */
    private static final Set<String> OWN = Set.of("/api/ping", "/api/metrics", "/api/v1/cluster",
            "/api/v1/session", "/api/v1/nodes",
            WorkerEndpoints.WORKERS, WorkerEndpoints.BRANCHES, SettingsEndpoints.PATH, SettingsEndpoints.COPY_PATH);
    private static final String OWN_BACKUPS = "/api/v1/backups/";
    private static final String OWN_CLUSTER = "/api/v1/cluster/";
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);

    private static final long RECONNECT_MILLIS = 100;
    /** Finds a machine that vanished without closing its connections: its pings stay unanswered. */
    private static final Duration PING_INTERVAL = Duration.ofSeconds(2);

    /** After so long the client may have given up before the second answer arrives. */
    private static final Duration LATEST_REPLAY = Duration.ofSeconds(15);

    /** How long a leader that is about to leave waits for its requests. New requests are held meanwhile. */
    private static final Duration FINISH_LIMIT = Duration.ofMillis(500);
    /** How long the former leader may still answer a request that must not be repeated. */
    private static final long GRACE_MILLIS = 1_000;

    /** What the leader can send for one response before the client reads it. */
    private static final int WINDOW_BYTES = 64 << 10;

    private final InFlightRequests traffic;
    private final RequestBodies bodies;
    private final long waitMillis;
    private final AccessPolicy access;
    private final @Nullable X509TrustManager trust;
    private final ClientFactory factory;
    private final Map<URI, WebClient> clients = new ConcurrentHashMap<>();
    private final Set<Exchange> underWay = ConcurrentHashMap.newKeySet();
    private final Set<CompletableFuture<Void>> waiting = ConcurrentHashMap.newKeySet();
    private final AtomicLong replayed = new AtomicLong();
    private final LeaderRequests local = new LeaderRequests();
    private volatile @Nullable Leadership leadership;
    private volatile String node = "";
    private volatile Supplier<GroupId> group = () -> GroupId.NONE;

    /**
     * A request that was forwarded and is not answered yet.
     *
     * @param graceMillis how long it continues when its node no longer leads
     */
    private record Exchange(Leadership.Place.There to, HttpResponse response, long graceMillis) {

        void giveUp() {
            if (graceMillis == 0) {
                response.abort(new Deposed());
            } else {
                CompletableFuture.delayedExecutor(graceMillis, TimeUnit.MILLISECONDS)
                        .execute(() -> response.abort(new Deposed()));
            }
        }
    }

    /** Transfers the leadership. */
    public interface Transfer {
        void run() throws InterruptedException;
    }

    /** The receiving node has refused the request because it does not lead. */
    private static final class NotLeader extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotLeader() {
            super("the node is not the leader", null, false, false);
        }
    }

    /** The request was given up because the receiving node no longer leads. */
    private static final class Deposed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Deposed() {
            super("the node is no longer the leader", null, false, false);
        }
    }

    /**
     * @param traffic    counts forwarded requests like local ones
     * @param bodies     receives their bodies
     * @param waitMillis how long a request waits for a leader
     * @param trust      the authorities to trust for the certificates of other nodes; null for Java's defaults
     * @param access     supplies the credentials of forwarded requests
     */
    public ForwardToLeader(InFlightRequests traffic, RequestBodies bodies, long waitMillis,
            @Nullable X509TrustManager trust, AccessPolicy access) {
        this.access = access;
        this.traffic = traffic;
        this.bodies = bodies;
        this.waitMillis = waitMillis;
        this.trust = trust;
        this.factory = connections(trust);
    }

    /** The connection has no window of its own, which one unread response could fill for all others. */
    private static ClientFactory connections(@Nullable X509TrustManager trust) {
        ClientFactoryBuilder builder = ClientFactory.builder().connectTimeout(CONNECT_LIMIT)
                .pingInterval(PING_INTERVAL).http2InitialStreamWindowSize(WINDOW_BYTES)
                .http2InitialConnectionWindowSize(Integer.MAX_VALUE);
        if (trust != null) {
            builder.tlsCustomizer(tls -> tls.trustManager(trust));
        }
        return builder.build();
    }

    /** Makes this node part of a group. Called once, before requests are let in. */
    public void begin(String self, Supplier<GroupId> own, Leadership watched) {
        node = self;
        group = own;
        leadership = watched;
        giveUpOnChange(watched);
    }

    /** Runs the transfer while this node serves no requests. Those that arrive meanwhile go to the next leader. */
    public void handOver(Transfer transfer) throws InterruptedException {
        Leadership watched = leadership;
        if (watched == null || !(watched.place() instanceof Leadership.Place.Here)) {
            return;
        }
        local.close(FINISH_LIMIT);
        transfer.run();
        if (watched.place() instanceof Leadership.Place.Here) {
            local.open();
        }
    }

    private void giveUpOnChange(Leadership watched) {
        CompletableFuture<Void> change = watched.change();
        Leadership.Place place = watched.place();
        for (Exchange exchange : underWay) {
            if (!exchange.to.equals(place)) {
                exchange.giveUp();
            }
        }
        waiting.forEach(each -> each.complete(null));
        var unused = change.thenRun(() -> giveUpOnChange(watched));
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        Leadership watched = leadership;
        if (watched != null && request.headers().contains(GroupHeaders.NODE)) {
            String mistaken = GroupHeaders.reason(request.headers(), node, group.get());
            if (mistaken != null) {
                return noLeader(request.headers(), mistaken);
            }
        }
        if (watched == null || !isForTheLeader(context.path())) {
            return delegate.serve(context, request);
        }
        Leadership.Place place = watched.place();
        if (place instanceof Leadership.Place.Here && enter(context)) {
            return delegate.serve(context, request);
        }
        if (context.path().equals(STREAM)) {
            return stream(watched, context, request);
        }
        // Before the request is counted: a node that is stopping would refuse it for that reason instead.
        if (request.headers().contains(FORWARDED_BY)
                && (local.isClosed() || place instanceof Leadership.Place.There)) {
            return notLeader(request.headers());
        }
        // Received as a whole, because it may have to go to a second node.
        return traffic.serve((counted, received) -> HttpResponse.of(bodies.receive(counted, received)
                .thenCompose(whole -> new Relay(watched, delegate, counted, whole).start())), context, request);
    }

    /** Whether this node answers such a request itself, and nothing about it has to be compared first. */
    @Override
    public boolean tryEnter(Channel connection, RequestHeaders request) {
        Leadership watched = leadership;
        return (watched == null
                || !request.contains(GroupHeaders.NODE) && watched.place() instanceof Leadership.Place.Here)
                && local.enter();
    }

    @Override
    public void exit(Channel connection) {
        local.exit();
    }

    /** Admits a request to this node as the leader. Streams have no end to wait for, and their clients reconnect. */
    private boolean enter(ServiceRequestContext context) {
        if (context.path().equals(STREAM) || isSubscription(context.path())) {
            return true;
        }
        if (!local.enter()) {
            return false;
        }
        var unused = RequestEnd.of(context).thenRun(local::exit);
        return true;
    }

    private static boolean isSubscription(String path) {
        return path.endsWith("/Watch") || path.endsWith("/events");
    }

    /**
     * A stream has no end, so its frames are forwarded as they come. It is closed when the receiving node no longer leads: the client then
     * connects again and repeats what was not answered. So a drain need not wait for it.
     */
    private HttpResponse stream(Leadership watched, ServiceRequestContext context, HttpRequest request) {
        if (!(watched.place() instanceof Leadership.Place.There to)
                || request.headers().contains(FORWARDED_BY)) {
            return noLeader(request.headers(), "this node does not know the leader yet");
        }
        context.clearRequestTimeout();
        context.setMaxRequestLength(0);
        RequestMemory.of(context).relay();
        // A connection of its own: when the leader stops reading a stream, it soon stops reading the connection.
        ClientFactory own = connections(trust);
        var unused = context.log().whenComplete().thenCompose(log -> own.closeAsync());
        HttpResponse response = following(watched, to, 0,
                client(to.api(), own).execute(request.withHeaders(headers(context, request.headers(), to))));
        // This node may learn of a revocation before the leader.
        Session.of(context).onDenied(context, response::abort);
        String why = "node " + to.node() + " is unreachable or no longer the leader";
        return HttpResponse.of(response.recover(failure -> noLeader(request.headers(), why))
                .recoverAndResume(failure -> StreamMessage.of(HttpHeaders.of(GRPC_STATUS, GRPC_UNAVAILABLE,
                        "grpc-message", why, GrpcRefusal.CODE_HEADER, ErrorCode.NO_LEADER.wireName()))));
    }

    /** The response; it fails when its node no longer leads. */
    private HttpResponse following(Leadership watched, Leadership.Place.There to, long graceMillis,
            HttpResponse response) {
        Exchange exchange = new Exchange(to, response, graceMillis);
        underWay.add(exchange);
        var unused = response.whenComplete().handle((nothing, failure) -> underWay.remove(exchange));
        if (!watched.place().equals(to)) {
            exchange.giveUp();
        }
        return response;
    }

    private static boolean isForTheLeader(String path) {
        return path.startsWith(GRPC) && !path.startsWith(WorkerService.PATH) || path.startsWith(DTM_GRPC)
                || path.startsWith(API) && !OWN.contains(path) && !path.startsWith(OWN_BACKUPS)
                        && (!path.startsWith(OWN_CLUSTER) || path.startsWith(MemberEndpoints.PATH));
    }

    /** One request on its way to the leader. */
    private final class Relay {
        private final Leadership watched;
        private final HttpService delegate;
        private final ServiceRequestContext context;
        private final AggregatedHttpRequest request;
        private final long arrivedNanos = System.nanoTime();
        private long waitsSinceNanos = arrivedNanos;
        /** The request may have reached a node already. */
        private boolean isReplayed;

        Relay(Leadership watched, HttpService delegate, ServiceRequestContext context, AggregatedHttpRequest request) {
            this.watched = watched;
            this.delegate = delegate;
            this.context = context;
            this.request = request;
        }

        CompletableFuture<HttpResponse> start() {
            CompletableFuture<Void> change = watched.change();
            return switch (watched.place()) {
                case Leadership.Place.Here here -> enter(context)
                        ? CompletableFuture.completedFuture(answered(here()))
                        : again(change, RECONNECT_MILLIS, "the leader is transferring its leadership");
                case Leadership.Place.There there -> CompletableFuture.completedFuture(there(there));
                case Leadership.Place.Nowhere nowhere -> again(change, waitMillis, "the cluster has no leader");
            };
        }

        /** Looks for the leader again after a change, or after some time without one. */
        private CompletableFuture<HttpResponse> again(CompletableFuture<Void> change, long mostMillis, String why) {
            long leftMillis = waitMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - waitsSinceNanos);
            if (leftMillis <= 0) {
                return CompletableFuture.completedFuture(isReplayed ? unknown(why) : noLeader(request.headers(), why));
            }
            // Not a dependent future of the change: that would be kept until the change comes.
            CompletableFuture<Void> woken = new CompletableFuture<>();
            waiting.add(woken);
            if (change.isDone()) {
                woken.complete(null);
            }
            return woken.completeOnTimeout(null, Math.min(leftMillis, mostMillis), TimeUnit.MILLISECONDS)
                    .whenComplete((nothing, failure) -> waiting.remove(woken))
                    .thenComposeAsync(changed -> start(), context.eventLoop());
        }

        private HttpResponse here() {
            try {
                return delegate.serve(context, request.toHttpRequest());
            } catch (Exception e) {
                return HttpResponse.ofFailure(e);
            }
        }

        private HttpResponse there(Leadership.Place.There to) {
            if (request.headers().contains(FORWARDED_BY)) {
                return notLeader(request.headers());
            }
            // The leader limits the time, and this node gives up when the receiver no longer leads.
            context.clearRequestTimeout();
            HttpResponse response = clients.computeIfAbsent(to.api(), api -> client(api, factory))
                    .execute(AggregatedHttpRequest.of(headers(context, request.headers(), to), request.content()));
            // A leader that is to be removed hands over the leadership first, and still answers the request.
            if (!context.path().startsWith(MemberEndpoints.PATH)) {
                response = following(watched, to, isRepeatable() ? 0 : GRACE_MILLIS, response);
            }
            if (isSubscription(context.path())) {
                Session.of(context).onDenied(context, response::abort);
            }
            return answered(response.peekHeaders(headers -> {
                if (headers.contains(NOT_LEADER)) {
                    throw new NotLeader();
                }
            })).recover(failure -> failed(to, Exceptions.peel(failure)));
        }

        private boolean isRepeatable() {
            return RetryableRequests.toSendAgain(request.method(), context.decodedPath());
        }

        /** A refusal of the second attempt does not say whether the first one took effect. */
        private HttpResponse answered(HttpResponse response) {
            if (!isReplayed || request.method() == HttpMethod.GET) {
                return response;
            }
            return HttpResponse.of(response.aggregate()
                    .thenApply(whole -> isRefusedForNow(whole)
                            ? unknown("the response was lost, and the retry was temporarily rejected")
                            : whole.toHttpResponse()));
        }

        private HttpResponse unknown(String why) {
            return GrpcRefusal.of(request.headers(),
                    Answers.error(ErrorCode.UNKNOWN_OUTCOME, why + ": retry with the same ID", null));
        }

        private HttpResponse failed(Leadership.Place.There to, Throwable failure) {
            if (!(failure instanceof UnprocessedRequestException || failure instanceof NotLeader)) {
                if (isReplayed || !isRepeatable() || System.nanoTime() - arrivedNanos > LATEST_REPLAY.toNanos()) {
                    return unknown("the leader, node " + to.node() + ", did not respond");
                }
                isReplayed = true;
                waitsSinceNanos = System.nanoTime();
                replayed.incrementAndGet();
            }
            // The request had no effect, or is safe to repeat. So it goes to the next leader, or to the same one if only a
            // connection was lost.
            CompletableFuture<Void> change = watched.change();
            String why = "the last known leader, node " + to.node() + ", is unreachable or no longer leads";
            return HttpResponse.of(watched.place().equals(to)
                    ? again(change, RECONNECT_MILLIS, why)
                    : again(CompletableFuture.completedFuture(null), 0, why));
        }
    }

    /** Requests that were repeated because their answer was lost, since this process started. */
    public long replayed() {
        return replayed.get();
    }

    private static boolean isRefusedForNow(AggregatedHttpResponse answer) {
        int status = answer.status().code();
        String grpc = answer.trailers().get(GRPC_STATUS, answer.headers().get(GRPC_STATUS, ""));
        return status == HttpStatus.SERVICE_UNAVAILABLE.code() || status == HttpStatus.TOO_MANY_REQUESTS.code()
                || grpc.equals(GRPC_UNAVAILABLE) || grpc.equals(GRPC_EXHAUSTED);
    }

    private static WebClient client(URI api, ClientFactory factory) {
        return WebClient.builder(api).factory(factory).responseTimeoutMillis(0).writeTimeoutMillis(0)
                .maxResponseLength(0).build();
    }

    private RequestHeaders headers(ServiceRequestContext context, RequestHeaders came, Leadership.Place.There to) {
        RequestHeadersBuilder sent = access.forwarded(context, came);
        // The gate of this node has compared the origin with its own name.
        sent.removeAndThen(HttpHeaderNames.CONNECTION).removeAndThen(HttpHeaderNames.ORIGIN)
                .authority(to.api().getRawAuthority());
        GroupHeaders.address(sent, to.node(), group.get());
        return sent.scheme(to.api().getScheme()).set(FORWARDED_BY, node).build();
    }

    private HttpResponse notLeader(RequestHeaders forwarded) {
        return noLeader(forwarded, "node " + forwarded.get(FORWARDED_BY) + " forwarded the request to node " + node
                + ", which is not the leader")
                .mapHeaders(headers -> headers.toBuilder().set(NOT_LEADER, "true").build());
    }

    private static HttpResponse noLeader(RequestHeaders request, String why) {
        return GrpcRefusal.of(request,
                Answers.error(ErrorCode.NO_LEADER, why + ": the request had no effect and can be retried", null));
    }

    /** Ends its connections to other nodes. */
    public void close() {
        var unused = factory.closeAsync();
    }
}

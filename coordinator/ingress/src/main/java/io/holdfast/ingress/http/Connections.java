package io.holdfast.ingress.http;

import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.GrpcRefusal;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the number of connections within its limit, and the server open to new clients: client pools hold connections that they do not use.
 * A new connection replaces an idle one. If none is idle, requests on the new one are refused with an error, except health and metrics.
 * Pings find connections whose clients have vanished. Thread-safe.
 */
public final class Connections implements RequestFilter {

    /** Connections above the limit, for health checks and refusals; further ones wait. */
    private static final int SPARE = 64;
    /** A client that has just connected or received an answer is likely to send its next request. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** More new connections within {@link #IDLE_NANOS} than clients usually open. */
    private static final int BURST = 16;
    /** Pause after a search that found no idle connection. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Streams last for days, and the machine of a client may vanish: a connection closes after two intervals without an answer. */
    private static final Duration PING_INTERVAL = Duration.ofSeconds(30);
    /** This fraction of the limit is closed at once, because each search visits all connections. */
    private static final int PART = 64;
    private static final AttributeKey<Connection> KEY = AttributeKey.valueOf(Connections.class, "connection");

    private final int most;
    private final Duration pingInterval;
    private final Acceptor acceptor;
    private final AtomicLong nextLookNanos = new AtomicLong(System.nanoTime());
    private final Set<Connection> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong closed = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();

    /** @param most limit for client connections */
    public Connections(int most) {
        this(most, PING_INTERVAL);
    }

    Connections(int most, Duration pingInterval) {
        this.most = most;
        this.pingInterval = pingInterval;
        this.acceptor = new Acceptor(most + SPARE, this::closeIdle);
    }

    /** Counts every connection of the server from now on. Requests are counted by this object as a filter. */
    public void bind(ServerBuilder server) {
        // Never reached: the framework would reset such connections without an answer.
        server.maxNumConnections(most + SPARE + Acceptor.MOST_AT_ONCE).pingInterval(pingInterval)
                .childChannelOption(ChannelOption.SO_KEEPALIVE, true)
                .childChannelPipelineCustomizer(this::opened);
    }

    /** A client has connected. Called before anything is read. */
    private void opened(ChannelPipeline pipeline) {
        acceptor.watch(pipeline.channel());
        Connection connection = new Connection(pipeline.channel());
        pipeline.channel().attr(KEY).set(connection);
        pipeline.addFirst(connection);
        if (count.incrementAndGet() > most) {
            makeRoom();
            connection.isOver = count.get() > most;
        }
        open.add(connection);
        pipeline.channel().closeFuture().addListener(end -> left(connection));
    }

    /** Returns whether the connection was counted. */
    private boolean left(Connection connection) {
        boolean wasOpen = open.remove(connection);
        if (wasOpen) {
            count.decrementAndGet();
        }
        return wasOpen;
    }

    /** Closes idle connections, unless a search has just found none. */
    private void makeRoom() {
        if (System.nanoTime() - nextLookNanos.get() >= 0 && closeIdle(1 + most / PART) == 0) {
            nextLookNanos.set(System.nanoTime() + PAUSE_NANOS);
        }
    }

    /**
     * Closes connections that have never sent a byte first, then those that have been idle for the longest time. After a burst of new
     * connections it waits a second to see which of them are silent, instead of closing those in use.
     *
     * @return how many were closed; about {@code wanted} at most
     */
    private int closeIdle(int wanted) {
        long now = System.nanoTime();
        boolean isBurst = open.stream().filter(connection -> connection.isNew(now)).limit(BURST).count() == BURST;
        List<Idle> idle = open.stream().map(connection -> connection.idle(now))
                .filter(found -> found != null && !(isBurst && found.wasHeard))
                .sorted(Comparator.comparing(Idle::wasHeard).thenComparing(Idle::nanos, Comparator.reverseOrder()))
                .limit(wanted).toList();
        for (Idle one : idle) {
            if (left(one.connection)) {
                closed.incrementAndGet();
                var unused = one.connection.channel.close();
            }
        }
        return idle.size();
    }

    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        Connection connection = context.log().partial().channel() instanceof Channel channel
                ? channel.attr(KEY).get()
                : null;
        if (connection == null) {
            return delegate.serve(context, request);
        }
        connection.underWay.incrementAndGet();
        CompletableFuture<Void> unused = context.log().whenComplete().thenAccept(log -> connection.answered());
        if (connection.isOver && count.get() > most) {
            makeRoom();
        }
        connection.isOver &= count.get() > most;
        if (connection.isOver && !isForOperators(context.path())) {
            refused.incrementAndGet();
            // It ends with this answer. Until then it must not count, or clients that try again at once keep each other out.
            left(connection);
            return GrpcRefusal.of(request.headers(), Answers.lastOfItsConnection(Answers.error(ErrorCode.OVERLOADED,
                    most + " connections are open and all are busy; retry later",
                    null)));
        }
        return delegate.serve(context, request);
    }

    @Override
    public boolean tryEnter(Channel channel, RequestHeaders request) {
        Connection connection = channel.attr(KEY).get();
        if (connection == null || connection.isOver) {
            return false;
        }
        connection.underWay.incrementAndGet();
        return true;
    }

    @Override
    public void exit(Channel channel) {
        channel.attr(KEY).get().answered();
    }

    private static boolean isForOperators(String path) {
        return path.startsWith("/health/") || path.equals("/metrics");
    }

    /** Open client connections. */
    public int count() {
        return count.get();
    }

    /** Connections with a request in progress. */
    int underWay() {
        return (int) open.stream().filter(connection -> connection.underWay.get() > 0).count();
    }

    /** The limit. */
    public int most() {
        return most;
    }

    /** Idle connections closed to make room, since the start. */
    public long closed() {
        return closed.get();
    }

    /** Requests refused because no connection could be closed, since the start. */
    public long refused() {
        return refused.get();
    }

    /** A connection that may be closed. */
    private record Idle(Connection connection, boolean wasHeard, long nanos) {}

    /** A handler in the pipeline until the first byte arrives. */
    private static final class Connection extends ChannelInboundHandlerAdapter {
        private final Channel channel;
        private final AtomicInteger underWay = new AtomicInteger();
        private volatile boolean wasHeard;
        private volatile long sinceNanos = System.nanoTime();
        /** Whether it was opened above the limit. */
        private volatile boolean isOver;

        Connection(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            sinceNanos = System.nanoTime();
            wasHeard = true;
            context.fireChannelRead(message);
            context.pipeline().remove(this);
        }

        void answered() {
            sinceNanos = System.nanoTime();
            underWay.decrementAndGet();
        }

        /** Whether it is new and silent: its first request may be about to come. */
        boolean isNew(long now) {
            return !wasHeard && now - sinceNanos < IDLE_NANOS;
        }

        /** Null if it is in use. */
        @Nullable
        Idle idle(long now) {
            long nanos = now - sinceNanos;
            return underWay.get() > 0 || nanos < IDLE_NANOS ? null : new Idle(this, wasHeard, nanos);
        }
    }
}

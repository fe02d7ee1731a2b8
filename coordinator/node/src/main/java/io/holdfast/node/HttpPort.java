package io.holdfast.node;

import com.linecorp.armeria.common.util.BlockingTaskExecutor;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceConfig;
import io.holdfast.config.ConfigException;
import io.holdfast.config.tls.ServerCertificate;
import io.holdfast.console.ConsoleFiles;
import io.holdfast.dtm.DtmWorkflowRefusals;
import io.holdfast.ingress.http.AccessFilter;
import io.holdfast.ingress.http.AuditFilter;
import io.holdfast.ingress.http.ClientMemory;
import io.holdfast.ingress.http.Connections;
import io.holdfast.ingress.http.ContentEncodingFilter;
import io.holdfast.ingress.http.DirectEndpoints;
import io.holdfast.ingress.http.DirectRequests;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.ingress.http.ErrorAnswers;
import io.holdfast.ingress.http.InFlightRequests;
import io.holdfast.ingress.http.PortOwner;
import io.holdfast.ingress.http.RequestBodies;
import io.holdfast.ingress.http.RequestFilter;
import io.holdfast.ingress.http.RequestPipeline;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.node.cluster.ForwardToLeader;
import io.holdfast.node.config.ServerConfig;
import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.process.OpenFiles;
import io.holdfast.runtime.trace.Tracing;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The API port of a node: its addresses, TLS, limits and filters. {@link HttpServer} binds the endpoints. */
final class HttpPort {

    /** Longer than the longest wait for a result, so that a request ends with our error message, not with the framework's. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(45);
    /**
     * Longer than clients and load balancers keep idle connections (up to ten minutes), so that they close them first: a request that is
     * sent while the server closes its connection is lost. {@link Connections} closes idle ones earlier when there are too many.
     */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(650);
    /** Large enough to ignore an overlong header of a proxy instead of refusing the request. */
    private static final int MAX_HEADER_BYTES = 64 << 10;
    /** More than one per connection for a tenant, which gets half. Each takes some kilobytes for up to half a minute. */
    private static final int MAX_UNDER_WAY = 40_000;
    /** Limits the HTTP/2 streams of one connection; a unary Try or a watch holds one while its participant works. */
    private static final int MAX_STREAMS = 1_024;
    /** A slow line transfers a megabyte in less; a slower client must not hold memory any longer. */
    private static final long BODY_MILLIS = 20_000;
    /** Each may parse a large body into a tree of objects. */
    private static final int READERS = Math.max(2, Runtime.getRuntime().availableProcessors());
    private static final long CLOSE_POLL_NANOS = 2_000_000;

    private final ServerConfig config;
    private final InFlightRequests traffic = new InFlightRequests(MAX_UNDER_WAY);
    private final Connections connections = new Connections(OpenFiles.ofThisProcess().connections());
    private final BlockingTaskExecutor readers = BlockingTaskExecutor.builder().numThreads(READERS).build();
    private final DtmWorkflowRefusals refusals;
    private final Entrance entrance;
    private final ServerBuilder builder;
    private @Nullable ServerCertificate certificate;
    private @Nullable Server server;

    HttpPort(ServerConfig config, Lifecycle lifecycle, ServerMetrics metrics, Tracing tracing) {
        this.config = config;
        ErrorAnswers errors = new ErrorAnswers(config.maxRequestBytes());
        refusals = new DtmWorkflowRefusals(errors);
        builder = Server.builder().meterRegistry(metrics.registry()).errorHandler(refusals)
                .maxRequestLength(config.maxRequestBytes())
                .requestTimeout(REQUEST_TIMEOUT).idleTimeout(IDLE_TIMEOUT).http1MaxHeaderSize(MAX_HEADER_BYTES)
                .http2MaxHeaderListSize(MAX_HEADER_BYTES)
                .disableServerHeader()
                .http2MaxStreamsPerConnection(MAX_STREAMS).blockingTaskExecutor(readers, true)
                // Client errors are answered to the client; logging them would fill the log.
                .unloggedExceptionsReportInterval(Duration.ZERO)
                // After our own drain no request is in progress; the framework would wait a second for idle connections.
                .gracefulShutdownTimeout(Duration.ZERO, Duration.ZERO);
        ServerConfig.Tls tls = config.tls();
        if (tls != null) {
            certificate = certificateOf(tls);
            builder.tlsProvider(certificate, ServerCertificate.CONFIG);
        }
        for (int port : ports(config)) {
            InetSocketAddress address = new InetSocketAddress(config.listenAddress(), port);
            builder.port(address, config.trusted().protocols(tls != null));
        }
        entrance = new Entrance(lifecycle, traffic, new RequestBodies(BODY_MILLIS), metrics, errors,
                new DirectEndpoints(), tracing);
    }

    Entrance entrance() {
        return entrance;
    }

    /** Takes endpoints until {@link #complete}. */
    ServerBuilder builder() {
        return builder;
    }

    /** The threads that parse large requests and build large responses. */
    BlockingTaskExecutor readers() {
        return readers;
    }

    /** Puts the filters in front of all endpoints, in the order in which a request passes them. */
    void complete(AccessFilter access, ForwardToLeader forward) {
        ClientMemory memory = new ClientMemory(config.maxRequestBytes(), MAX_UNDER_WAY);
        DirectRequests direct = new RequestPipeline(List.of(
                memory.refusals(),
                // Early, so that it also formats the rejections of the other filters.
                RequestFilter.forPath(DtmWorkflowRefusals.PATH, refusals),
                access,
                memory,
                connections,
                new ContentEncodingFilter(),
                forward,
                new AuditFilter())).install(builder, entrance, readers, IDLE_TIMEOUT);
        connections.bind(builder);
        memory.bind(builder);
        ServerMetrics metrics = entrance.metrics();
        metrics.gauge("holdfast.http.inflight", traffic::inFlight);
        metrics.gauge("holdfast.http.connections", connections::count);
        metrics.gauge("holdfast.http.connections.limit", connections::most);
        metrics.counter("holdfast.http.direct", direct, DirectRequests::answered);
        metrics.counter("holdfast.http.connections.closed", connections, Connections::closed);
        metrics.counter("holdfast.http.connections.refused", connections, Connections::refused);
        metrics.gauge("holdfast.http.bodies.held.bytes", memory::bodyBytes);
        metrics.gauge("holdfast.http.responses.held.bytes", memory::responseBytes);
        server = builder.build();
    }

    private Server server() {
        return Objects.requireNonNull(server, "the port is not complete");
    }

    /** The first one is that of {@link #port}. */
    private static int[] ports(ServerConfig config) {
        return config.dtmGrpcPort() == 0
                ? new int[]{config.port()}
                : new int[]{config.port(), config.dtmGrpcPort()};
    }

    /**
     * Opens the port.
     *
     * @throws IllegalStateException if the port cannot be bound; the message says which
     */
    void start() {
        try {
            server().start().join();
        } catch (CompletionException e) {
            String owners = Arrays.stream(ports(config)).mapToObj(PortOwner::describe).collect(Collectors.joining());
            throw new IllegalStateException("cannot listen on " + config.listen() + " port "
                    + Arrays.stream(ports(config)).mapToObj(Integer::toString).collect(Collectors.joining(" and "))
                    + ": " + (e.getCause() == null ? e.getMessage() : e.getCause().getMessage()) + owners, e);
        }
    }

    /** @throws ConfigException if the new certificate cannot be used; the old one stays in force */
    void renewCertificate(ServerConfig newer) {
        ServerConfig.Tls tls = newer.tls();
        if (certificate != null && tls != null) {
            try {
                certificate.renew(tls.certificate(), tls.key());
            } catch (IOException e) {
                throw new ConfigException(String.valueOf(e.getMessage()));
            }
        }
    }

    private static ServerCertificate certificateOf(ServerConfig.Tls tls) {
        try {
            return new ServerCertificate(tls.certificate(), tls.key());
        } catch (IOException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    /** Connections closed and requests refused since the start because the connection limit was reached. */
    long crowded() {
        return connections.closed() + connections.refused();
    }

    /** The port in use, also if the configuration asks for any free port. */
    int port() {
        // Not the framework's "local" port, which is missing for an address that is neither loopback nor the wildcard.
        return Objects.requireNonNull(server().activePort(), "not started").localAddress().getPort();
    }

    /** The routes of all endpoints. */
    List<Route> routes() {
        return server().serviceConfigs().stream().map(ServiceConfig::route).toList();
    }

    /** The URL for clients, for example {@code http://127.0.0.1:36789}. */
    String url() {
        return url(config.listenAddress().getHostAddress());
    }

    /** The URL of the console. Browsers refuse to open a wildcard address. */
    String consoleUrl() {
        return (config.listenAddress().isAnyLocalAddress() ? url("localhost") : url()) + ConsoleFiles.PATH;
    }

    private String url(String host) {
        return (config.tls() == null ? "http://" : "https://") + (host.indexOf(':') < 0 ? host : "[" + host + "]")
                + ":" + port();
    }

    /** Starts closing all connections, and returns what waits for the end of that. */
    Runnable stop() {
        CompletableFuture<Void> stopped = server().stop();
        return () -> {
            // The framework's threads linger for two seconds after everything is closed.
            while (!stopped.isDone() && !(server().activePorts().isEmpty() && server().numConnections() == 0)) {
                LockSupport.parkNanos(CLOSE_POLL_NANOS);
            }
        };
    }
}

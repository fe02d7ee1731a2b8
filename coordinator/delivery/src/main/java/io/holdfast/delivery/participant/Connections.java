package io.holdfast.delivery.participant;

import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.Endpoint;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.SessionProtocol;
import io.holdfast.admission.address.ParticipantUrl;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The connections to participants, which are kept for further calls. Thread-safe. */
final class Connections implements AutoCloseable {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    /** Shorter than the 5 s after which many servers close an idle connection, so that usually this side closes first. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(4);
    private static final int MAX_RESPONSE_HEADER_BYTES = 32 << 10;
    /** Clients are small and hold no connection; this limits the memory for made-up names. */
    private static final int MAX_CLIENTS = 4_096;

    private final ClientFactory factory;
    private final AddressChoice choice;
    private final AnswerMemory answers = new AnswerMemory();
    private final PlainHttp plain;
    private final InstanceHealth health = new InstanceHealth();
    private final ConcurrentHashMap<Target, WebClient> clients = new ConcurrentHashMap<>();

    Connections(MeterRegistry meters) {
        this.factory = ClientFactory.builder().meterRegistry(meters).connectTimeout(CONNECT_TIMEOUT)
                .idleTimeout(IDLE_TIMEOUT)
                .http1MaxHeaderSize(MAX_RESPONSE_HEADER_BYTES).http2MaxHeaderListSize(MAX_RESPONSE_HEADER_BYTES)
                .useHttp2Preface(true).build();
        this.choice = new AddressChoice(factory.eventLoopGroup());
        this.plain = new PlainHttp(factory.eventLoopGroup(), answers);
    }

    /** Chooses one of the allowed addresses of {@code url}: one that accepts connections. */
    CompletableFuture<InetAddress> choose(ParticipantUrl url, List<InetAddress> addresses) {
        return choice.among(addresses, url.host(), url.port());
    }

    /** Tests whether one of the allowed addresses of {@code url} accepts a connection now. */
    CompletableFuture<InetAddress> probe(ParticipantUrl url, List<InetAddress> addresses) {
        return choice.probe(addresses, url.port());
    }

    InstanceHealth health() {
        return health;
    }

    /** Makes the next call choose again, because {@code address} did not answer. */
    void forget(ParticipantUrl url, InetAddress address) {
        choice.forget(address, url.host(), url.port());
    }

    /** For addresses that begin with {@code http}. */
    PlainHttp plain() {
        return plain;
    }

    /** For the others. */
    WebClient client(ParticipantUrl url, InetAddress address) {
        if (clients.size() >= MAX_CLIENTS) {
            clients.clear();
        }
        return clients.computeIfAbsent(new Target(url.grpc(), url.tls(), url.host(), url.port(), address),
                this::newClient);
    }

    private WebClient newClient(Target target) {
        // Skips the framework's check of the name: the resolver has accepted it, and the address is known. The default port is left out,
        // because some servers recognise their host only without it.
        Endpoint endpoint = Endpoint
                .unsafeCreate(target.host(), target.port() == (target.tls() ? 443 : 80) ? 0 : target.port());
        if (!endpoint.hasIpAddr()) {
            endpoint = endpoint.withInetAddress(target.address());
        }
        // h1 and h1c speak HTTP/1.1 at once. h2 and h2c are for gRPC.
        SessionProtocol protocol = target.tls()
                ? target.grpc() ? SessionProtocol.H2 : SessionProtocol.H1
                : target.grpc() ? SessionProtocol.H2C : SessionProtocol.H1C;
        return WebClient.builder(protocol, endpoint).factory(factory)
                .maxResponseLength(HttpParticipants.MAX_RESPONSE_BYTES)
                .decorator((delegate, context, request) -> answers.counted(
                        new InetSocketAddress(target.address(), target.port()), context,
                        delegate.execute(context, request)))
                .build();
    }

    @Override
    public void close() {
        plain.close();
        factory.close();
    }

    private record Target(boolean grpc, boolean tls, String host, int port, InetAddress address) {}
}

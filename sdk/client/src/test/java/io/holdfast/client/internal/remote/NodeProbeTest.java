package io.holdfast.client.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.internal.link.NodeStatus;
import io.holdfast.rpc.v1.CoordinatorGrpc.CoordinatorImplBase;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the client finds out about nodes before a transaction needs them. */
class NodeProbeTest {

    private final List<Server> servers = new ArrayList<>();

    private String node(BindableService... services) throws IOException {
        NettyServerBuilder builder = NettyServerBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        for (BindableService service : services) {
            builder.addService(service);
        }
        Server server = builder.build().start();
        servers.add(server);
        return "http://127.0.0.1:" + server.getPort();
    }

    private static BindableService refusingWith(Status status) {
        return new CoordinatorImplBase() {
            @Override
            public void try_(TryRequest request, StreamObserver<TryReply> observer) {
                observer.onError(status.asRuntimeException());
            }
        };
    }

    @AfterEach
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void tellsNodesThatTakeRequestsFromOthers() throws IOException {
        String working = node(refusingWith(Status.INVALID_ARGUMENT));
        String busy = node(refusingWith(Status.RESOURCE_EXHAUSTED));
        String starting = node(refusingWith(Status.UNAVAILABLE.withDescription("still reading its log")));
        String locked = node(refusingWith(Status.UNAUTHENTICATED));
        String old = node();
        String gone = node();
        servers.get(servers.size() - 1).shutdownNow();

        List<NodeStatus> found;
        try (RemoteLink link = new RemoteLink(RemoteSettings.of(
                Map.of("holdfast.server", String.join(",", working, busy, starting, locked, old, gone))))) {
            // The first answers may come late, because this machine still loads gRPC.
            link.nodes();
            found = link.nodes();
        }

        assertThat(found).extracting(NodeStatus::takesRequests).containsExactly(true, true, false, false, false, false);
        assertThat(found).extracting(NodeStatus::isOutdated).containsExactly(false, false, false, false, true, false);
        assertThat(found).extracting(NodeStatus::address).containsExactly(working, busy, starting, locked, old, gone);
        assertThat(found.get(2).problem()).contains("still reading its log");
        assertThat(found.get(3).problem()).contains("set holdfast.token");
        assertThat(found.get(5).problem()).isNotEmpty();
    }

    /** gRPC itself would try six times in thirteen seconds at the earliest, and later every two minutes. */
    @Test
    void aNodeThatIsGoneIsLookedForAllTheTime() throws Exception {
        AtomicInteger looks = new AtomicInteger();
        try (ServerSocket gone = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                RemoteLink link = new RemoteLink(
                        RemoteSettings.of(Map.of("holdfast.server", "http://127.0.0.1:" + gone.getLocalPort())))) {
            Thread looking = new Thread(() -> {
                while (!gone.isClosed()) {
                    try {
                        gone.accept().close();
                        looks.incrementAndGet();
                    } catch (IOException e) {
                        return;
                    }
                }
            });
            looking.setDaemon(true);
            looking.start();
            long giveUpNanos = System.nanoTime() + Duration.ofSeconds(10).toNanos();
            while (looks.get() < 6 && System.nanoTime() < giveUpNanos) {
                assertThat(link.nodes()).noneMatch(NodeStatus::takesRequests);
            }
        }
        assertThat(looks).hasValueGreaterThanOrEqualTo(6);
    }
}

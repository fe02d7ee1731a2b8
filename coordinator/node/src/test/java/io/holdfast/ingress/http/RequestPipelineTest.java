package io.holdfast.ingress.http;

import static io.holdfast.ingress.http.RawHttp.answer;
import static io.holdfast.ingress.http.RawHttp.post;
import static io.holdfast.ingress.http.RawHttp.socket;
import static io.holdfast.ingress.http.RawHttp.write;
import static io.holdfast.testkit.Conditions.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.api.ErrorCode;
import io.holdfast.protocol.Answers;
import io.holdfast.runtime.Lifecycle;
import io.holdfast.runtime.trace.Tracing;
import io.holdfast.testkit.server.RecordingCoordinator;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A filter that is added to the list applies to both paths. The first request of a connection always takes Armeria's. */
@Timeout(60)
class RequestPipelineTest {

    private final List<String> events = new CopyOnWriteArrayList<>();

    @Test
    void bothPathsRunTheFiltersInListOrder() throws Exception {
        try (Fixture server = new Fixture(new Recording("a"), new Recording("b"))) {
            assertThat(server.send("/open")).startsWith("HTTP/1.1 200");
            assertThat(server.send("/open")).startsWith("HTTP/1.1 200");
            eventually(() -> events.contains("exit a"));
            assertThat(events).containsExactly("serve a", "serve b", "/open", "enter a", "enter b", "/open", "exit b",
                    "exit a");
            assertThat(server.direct.answered()).isOne();
        }
    }

    @Test
    void filterWithoutFastPathSupportSeesEveryRequest() throws Exception {
        RequestFilter plain = (delegate, context, request) -> {
            events.add("plain");
            return delegate.serve(context, request);
        };
        try (Fixture server = new Fixture(new Recording("a"), plain)) {
            server.send("/open");
            events.clear();
            server.send("/open");
            assertThat(events).containsExactly("enter a", "exit a", "serve a", "plain", "/open");
        }
    }

    @Test
    void headerFilterRejectsOnBothPathsAndOverGrpc() throws Exception {
        HeaderFilter roles = (path, headers) -> path.equals("/open")
                ? null
                : Answers.error(ErrorCode.FORBIDDEN, "missing role", null);
        try (Fixture server = new Fixture(roles)) {
            String rejection = server.send("/closed");
            assertThat(server.send("/closed")).isEqualTo(rejection).startsWith("HTTP/1.1 403");
            assertThat(server.send("/open")).startsWith("HTTP/1.1 200");
            assertThat(server.direct.answered()).isOne();
            write(server.client, post("/closed", "").replace("Host:", "Content-Type: application/grpc\r\nHost:"));
            assertThat(answer(server.client)).contains("grpc-status: 7", "holdfast-code: forbidden");
            assertThat(events).containsExactly("/open");
        }
    }

    @Test
    void filterThatThrowsAdmitsNothing() throws Exception {
        HeaderFilter broken = (path, headers) -> {
            throw new IllegalStateException("expected by the test");
        };
        try (Fixture server = new Fixture(new Recording("a"), broken)) {
            assertThat(server.send("/open")).startsWith("HTTP/1.1 500");
            assertThat(server.send("/open")).startsWith("HTTP/1.1 500");
            assertThat(events).containsExactly("serve a", "enter a", "exit a", "serve a");
        }
    }

    private final class Recording implements RequestFilter {
        private final String name;

        Recording(String name) {
            this.name = name;
        }

        @Override
        public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
                throws Exception {
            events.add("serve " + name);
            return delegate.serve(context, request);
        }

        @Override
        public boolean tryEnter(Channel connection, RequestHeaders request) {
            events.add("enter " + name);
            return true;
        }

        @Override
        public void exit(Channel connection) {
            events.add("exit " + name);
        }
    }

    /** A server with two endpoints, and one connection to it. */
    private final class Fixture implements AutoCloseable {
        private final ServerMetrics metrics = new ServerMetrics();
        private final DirectRequests direct;
        private final Server server;
        private final Socket client;

        Fixture(RequestFilter... filters) throws IOException {
            Lifecycle lifecycle = new Lifecycle();
            lifecycle.ready(new RecordingCoordinator());
            Entrance entrance = new Entrance(lifecycle, new InFlightRequests(10), new RequestBodies(20_000),
                    metrics, new ErrorAnswers(1 << 20), new DirectEndpoints(), Tracing.DISABLED);
            ServerBuilder builder = Server.builder().http(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            ClientMemory memory = new ClientMemory(1 << 20);
            direct = OpenAccess
                    .pipeline(entrance,
                            Stream.concat(Stream.of(memory), Stream.of(filters)).toArray(RequestFilter[]::new))
                    .install(builder, entrance, Runnable::run,
                            Duration.ofHours(1));
            memory.bind(builder);
            for (String path : List.of("/open", "/closed")) {
                new Endpoints(builder, entrance, "", failure -> null).post(path, "test", request -> {
                    events.add(path);
                    return CompletableFuture.completedFuture(AggregatedHttpResponse.of(HttpStatus.OK));
                });
            }
            server = builder.build();
            server.start().join();
            client = socket(server.activeLocalPort());
        }

        String send(String path) throws IOException {
            write(client, post(path, "{}"));
            return answer(client);
        }

        @Override
        public void close() throws IOException {
            client.close();
            CompletableFuture<Void> unused = server.stop();
            metrics.close();
        }
    }
}

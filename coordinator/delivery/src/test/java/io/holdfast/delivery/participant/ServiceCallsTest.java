package io.holdfast.delivery.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.Server;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.components.FreePort;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Payload;
import io.holdfast.discovery.Discovery;
import io.holdfast.discovery.DiscoveryConfig;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.engine.dispatch.Address;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceCallsTest {

    private static final AllowList ALLOWED = AllowList.parse(List.of("127.0.0.1"));
    private static final NameResolver NAMES = host -> List.of(InetAddress.ofLiteral("127.0.0.1"));

    private final AddressGuard guard = new AddressGuard(ALLOWED, NAMES);
    private final HttpParticipants participants = new HttpParticipants(guard, new SimpleMeterRegistry());
    private final List<Server> servers = new ArrayList<>();
    private final List<String> called = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        participants.close();
        guard.close();
        servers.forEach(Server::close);
    }

    @Test
    void callsAreSpreadOverInstancesThatAreAliveAndAllowed() throws IOException {
        String url = direct(instance("127.0.0.2", "forbidden", 0), "127.0.0.1:" + FreePort.choose(),
                instance("127.0.0.1", "a", 0), instance("127.0.0.1", "b", 0));
        assertThat(check(guard, url)).isNull();
        for (int i = 0; i < 40; i++) {
            assertThat(call(url)).isEqualTo(new Result.Success(false));
        }
        assertThat(called).hasSize(40).containsOnly("a", "b");
    }

    @Test
    void rejectionIsNotSentToAnotherInstance() {
        assertThat(call(direct(instance("127.0.0.1", "a", 10), instance("127.0.0.1", "b", 10))))
                .isInstanceOf(Result.Failure.class);
        assertThat(called).hasSize(1);
    }

    @Test
    void serviceWithoutAnAllowedInstanceIsRejectedAndNeverCalled() {
        String url = direct(instance("127.0.0.2", "forbidden", 0));
        assertThat(check(guard, url)).hasMessageContaining("--allow 127.0.0.2");
        assertThat(call(url)).isInstanceOfSatisfying(Result.Unknown.class,
                unknown -> assertThat(unknown.trouble()).isEqualTo(Trouble.NOT_ALLOWED));
        assertThat(called).isEmpty();
    }

    @Test
    void dnsAddressIsResolvedByName() {
        assertThat(call("dns:///" + instance("127.0.0.1", "a", 0).replace("127.0.0.1", "stock") + "/a.B/C"))
                .isEqualTo(new Result.Success(false));
    }

    @Test
    void onlyTheConfiguredRegistryIsContacted() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String configured = "127.0.0.1:" + FreePort.choose();
            String foreign = "127.0.0.1:" + other.getLocalPort();
            String alias = "localhost:" + other.getLocalPort();
            try (Discovery discovery = new Discovery(
                    DiscoveryConfig.parse("go-zero", "etcd://" + configured + "?aliases=" + alias, null));
                    AddressGuard withRegistry = new AddressGuard(ALLOWED, NAMES, discovery)) {
                assertThat(check(withRegistry, "etcd://" + foreign + "/stock/a.B/C"))
                        .hasMessageContaining("is not configured");
                assertThat(check(withRegistry, "etcd://" + configured + "," + foreign + "/stock/a.B/C"))
                        .hasMessageContaining("is not configured");
                assertThat(check(withRegistry, "discovery:///stock/a.B/C")).hasMessageContaining("kratos");
                assertThat(check(withRegistry, "etcd://" + alias + "/stock/a.B/C")).isNull();
                assertThat(check(withRegistry, "etcd:///" + alias + "?key=stock/a.B/C")).isNull();
                assertThat(check(withRegistry, "etcd:///" + foreign + "?key=stock/a.B/C")).isNotNull();
            }
            other.setSoTimeout(1);
            assertThatThrownBy(other::accept).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            consul://127.0.0.1:1/stock?token=s3cret/a.B/C | scheme consul is not supported
            nacos://127.0.0.1:1/stock/a.B/C               | scheme nacos is not supported
            polaris://stock/a.B/C                         | scheme polaris is not supported
            etcd://127.0.0.1:1/stock/a.B/C                | discovery.driver go-zero
            discovery://stock/api                         | discovery.driver spring-cloud
            etcd://u:s3cret@127.0.0.1:1/stock/a.B/C       | without credentials
            dns://127.0.0.1:1/stock:1/a.B/C               | dns:///HOST:PORT
            direct:///stock/a.B/C                         | direct:///HOST:PORT
            """)
    void unsupportedAddressIsRejectedByName(String url, String expected) {
        assertThat(check(guard, url)).hasMessageContaining(expected).hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcd://a:1,b:1/Stock.rpc/a.B/C | service:stock.rpc | true
            etcd:///a:1,b:1?key=Shop%2Fstock.rpc/a.B/C | service:shop/stock.rpc | true
            discovery:///pay/a.B/C         | service:pay       | true
            discovery://a:1/stock/a.B/C    | service:stock     | true
            discovery://stock/api/a/b      | service:stock     | false
            lb://stock/api?group=G         | service:stock@g   | false
            direct:///a:1,b:2/a.B/C        | a:1,b:2           | true
            """)
    void targetNamesTheServiceInsteadOfTheRegistry(String url, String target, boolean grpc) {
        assertThat(Address.authority(url)).isEqualTo(target).matches(ServiceAddress::isTarget);
        assertThat(ServiceAddress.isGrpc(url)).isEqualTo(grpc);
    }

    private String instance(String host, String name, int grpcStatus) {
        Server server = Server.builder().http(new InetSocketAddress(InetAddress.ofLiteral(host), 0))
                .service("/a.B/C", (context, request) -> {
                    called.add(name);
                    return HttpResponse.of(ResponseHeaders.of(HttpStatus.OK, "grpc-status", grpcStatus));
                }).build();
        server.start().join();
        servers.add(server);
        return host + ":" + server.activeLocalPort();
    }

    private static String direct(String... instances) {
        return "direct:///" + String.join(",", instances) + "/a.B/C";
    }

    private static @Nullable AddressRejected check(AddressGuard guard, String url) {
        return guard.check("g1", List.of(new BranchSpec("01", url, "", Payload.EMPTY))).join();
    }

    private Result call(String url) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        participants.call(new Call("g1", Mode.TCC, "01", Operation.CONFIRM, url, Payload.EMPTY, List.of(), 20_000, "",
                "dtm-http", "1.1"), result::complete);
        return result.join();
    }

    @Test
    void serviceThatTheRegistryCannotResolveIsReported() throws IOException {
        try (Discovery discovery = new Discovery(
                DiscoveryConfig.parse("go-zero", "etcd://127.0.0.1:" + FreePort.choose(), null));
                AddressGuard withRegistry = new AddressGuard(ALLOWED, NAMES, discovery)) {
            assertThat(withRegistry.whyUnresolved("etcd:///stock/a.B/C").join()).isPresent();
            assertThat(withRegistry.whyUnresolved(direct("127.0.0.1:1")).join()).isEmpty();
            assertThat(withRegistry.whyUnresolved("http://127.0.0.1:1/a").join()).isEmpty();
        }
    }
}

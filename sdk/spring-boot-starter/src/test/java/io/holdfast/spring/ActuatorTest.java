package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.Holdfast;
import io.holdfast.rpc.v1.CoordinatorGrpc.CoordinatorImplBase;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.spring.internal.diagnostics.HoldfastEndpoint;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** What operators see of an application. */
class ActuatorTest {

    private final ApplicationContextRunner application = Applications
            .with(HoldfastAutoConfiguration.class, EndpointAutoConfiguration.class, HealthAutoConfiguration.class,
                    MetricsAutoConfiguration.class,
                    org.springframework.boot.actuate.autoconfigure.metrics.MetricsAutoConfiguration.class)
            .withPropertyValues("management.endpoints.web.exposure.include=holdfast")
            .withUserConfiguration(Shop.class);

    @Configuration(proxyBeanMethods = false)
    static class Shop {
        @Bean
        MeterRegistry metrics() {
            return new SimpleMeterRegistry();
        }

        @Bean
        Stock warehouse() {
            return new Warehouse(Databases.fresh());
        }
    }

    private static String status(org.springframework.boot.health.contributor.HealthIndicator indicator) {
        return Objects.requireNonNull(indicator.health(true)).getStatus().getCode();
    }

    @Test
    void healthIsDownWhileNoNodeTakesRequests() throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new CoordinatorImplBase() {
                    @Override
                    public void try_(TryRequest request, StreamObserver<TryReply> observer) {
                        observer.onError(Status.INVALID_ARGUMENT.asRuntimeException());
                    }
                }).build().start();
        String address = "http://127.0.0.1:" + server.getPort();
        application.withPropertyValues("holdfast.server=" + address, "holdfast.branches.stock.fence=none")
                .run(context -> {
                    HealthIndicator old = context.getBean(HealthIndicator.class);
                    org.springframework.boot.health.contributor.HealthIndicator present = context
                            .getBean(org.springframework.boot.health.contributor.HealthIndicator.class);
                    assertThat(old.health().getStatus().getCode()).isEqualTo("UP");
                    assertThat(status(present)).isEqualTo("UP");

                    server.shutdownNow().awaitTermination();

                    assertThat(old.health().getStatus().getCode()).isEqualTo("DOWN");
                    assertThat(old.health().getDetails()).containsKey(address);
                    assertThat(status(present)).isEqualTo("DOWN");
                });
    }

    @Test
    void endpointAndMetricsShowTransactions() {
        application.withPropertyValues("holdfast.server=embedded", "holdfast.branches.stock.fence=none")
                .run(context -> {
                    Holdfast holdfast = context.getBean(Holdfast.class);
                    HoldfastEndpoint endpoint = context.getBean(HoldfastEndpoint.class);
                    MeterRegistry metrics = context.getBean(MeterRegistry.class);
                    List<HoldfastEndpoint.View> views = new ArrayList<>();

                    holdfast.tcc().and(holdfast.branch(Stock.class)::reserve, "tea")
                            .run(() -> views.add(endpoint.view())).get();
                    holdfast.tcc().and(holdfast.branch(Stock.class)::reserve, "caviar").run();

                    assertThat(views.get(0).branches()).containsExactly(new HoldfastEndpoint.Branch("stock", "none"));
                    assertThat(views.get(0).openTransactions()).extracting(HoldfastEndpoint.OpenTransaction::mode)
                            .containsExactly("tcc");
                    assertThat(endpoint.view().openTransactions()).isEmpty();
                    assertThat(metrics.get("holdfast.transactions").tags("mode", "tcc", "outcome", "confirmed").timer()
                            .count()).isEqualTo(1);
                    assertThat(metrics.get("holdfast.transactions").tags("mode", "tcc", "outcome", "cancelled").timer()
                            .count()).isEqualTo(1);
                    assertThat(metrics.get("holdfast.branch.calls")
                            .tags("branch", "stock", "operation", "try", "answer", "done").timer().count())
                            .isEqualTo(1);
                    assertThat(metrics.get("holdfast.branch.calls")
                            .tags("branch", "stock", "operation", "try", "answer", "rejected").timer().count())
                            .isEqualTo(1);
                });
    }
}

package io.holdfast.examples.gateway;

import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.market.Catalogue;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.process.ShopConfig;
import io.holdfast.examples.rest.CoordinatorNodes;
import io.holdfast.examples.rest.Credentials;
import io.holdfast.examples.rest.RestClient;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.examples.tenant.TenantTokens;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;

/** The main class of the gateway's process. */
public final class GatewayService {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    private final ShopConfig config;
    private final Catalogue catalogue;
    private final Services services;
    private final FaultCounts counts = new FaultCounts();

    private GatewayService(ShopConfig config) {
        this.config = config;
        this.catalogue = new Catalogue(config.seed(), config.plannedOrders());
        this.services = new Services(config.services());
    }

    public static void main(String[] arguments) throws IOException {
        ShopConfig.serve(arguments, config -> new GatewayService(config).start());
        Runtime.getRuntime().halt(0);
    }

    private void start() {
        URI old = config.oldEngine();
        OrderIntake intake = new OrderIntake(old == null ? direct() : routed(old), config.plant(),
                Executors.newVirtualThreadPerTaskExecutor());
        new GatewayServer(intake, catalogue, counts, this::serves).start(config.gateway().getPort());
    }

    private boolean serves(Tenant tenant) {
        return config.hasTenants() ? new TenantTokens(config.directory()).isDeclared(tenant) : tenant.isNone();
    }

    private RetryingCoordinator retrying(CoordinatorNodes nodes) {
        return new RetryingCoordinator(new RestClient(nodes, RESPONSE_TIMEOUT), new DtmSagas(nodes), config.faultPlan(),
                counts);
    }

    private Placement direct() {
        RetryingCoordinator coordinator = retrying(config.nodes());
        SagaFlow saga = new SagaFlow(coordinator, coordinator::await, services);
        return new DirectPlacement(catalogue, coordinator, new TccFlow(coordinator, services, config.plant(), false),
                saga,
                saga::placeMixed);
    }

    private Placement routed(URI old) {
        CoordinatorNodes nodes = new CoordinatorNodes(List.of(old), Credentials.NONE);
        return new RoutedPlacement(config.database(MallService.ORDER), old, config.coordinator().getFirst(), catalogue,
                new SagaFlow(retrying(nodes), new DtmSagas(nodes)::await, services),
                new TccFlow(retrying(config.nodes()), services, config.plant(), true));
    }
}

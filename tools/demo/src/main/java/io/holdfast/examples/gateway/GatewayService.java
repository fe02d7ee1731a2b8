package io.holdfast.examples.gateway;

import com.linecorp.armeria.server.Server;
import io.holdfast.examples.dtm.DtmClient;
import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.fault.FaultPlan;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.market.Catalogue;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.process.ParentWatch;
import io.holdfast.examples.rest.CoordinatorNodes;
import io.holdfast.examples.rest.Credentials;
import io.holdfast.examples.rest.RestClient;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.examples.tenant.TenantTokens;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The gateway as a separate process. Prints {@code listening PORT} when it is ready. */
@Command(name = "gateway", description = "The gateway of the demo.")
public final class GatewayService implements Callable<Integer> {
    private static final Duration ANSWER_WAIT = Duration.ofSeconds(3);
    private static final Duration CONNECT_WAIT = Duration.ofSeconds(1);

    @Option(names = "--port", defaultValue = "0", description = "Port; 0 chooses a free one.")
    private int port;

    @Option(names = "--coordinator", required = true, split = ",", description = "URLs of all nodes of the coordinator.")
    private List<URI> coordinator = List.of();

    @Option(names = "--service", required = true, paramLabel = "NAME=URL", description = "URL of a participant.")
    private Map<MallService, URI> services = new TreeMap<>();

    @Option(names = "--journal", description = "JDBC URL of the migration journal.")
    private @Nullable String journal;

    @Option(names = "--old", description = "URL of the old engine.")
    private @Nullable URI old;

    @Option(names = "--faults", defaultValue = "off", description = "on or off.")
    private String faults = "off";

    @Option(names = "--seed", defaultValue = "0", description = "Seed of prices and faults.")
    private long seed;

    @Option(names = "--planned-orders", defaultValue = "1", description = "How many orders the run will place.")
    private int plannedOrders = 1;

    @Option(names = "--plant", defaultValue = "NONE", description = "Injects a deliberate bug.")
    private PlantedBug plant = PlantedBug.NONE;

    @Option(names = "--parent", description = "Parent process ID. The gateway exits when that process exits.")
    private @Nullable Long parentPid;

    @Option(names = "--tokens", description = "Directory with the token of each tenant.")
    private @Nullable Path tokens;

    public static void main(String[] args) {
        System.exit(new CommandLine(new GatewayService()).setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false).execute(args));
    }

    @Override
    public Integer call() {
        if (parentPid != null) {
            ParentWatch.start(parentPid, null);
        }
        FaultCounts counts = new FaultCounts();
        Catalogue catalogue = new Catalogue(seed, plannedOrders);
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_WAIT).build()) {
            Server server = new GatewayServer(desk(http, catalogue, counts), catalogue, counts, this::serves)
                    .start(port);
            System.out.println("listening " + server.activeLocalPort());
            server.whenClosed().join();
        }
        return CommandLine.ExitCode.OK;
    }

    private boolean serves(Tenant tenant) {
        return tokens == null ? tenant.isNone() : new TenantTokens(tokens).isDeclared(tenant);
    }

    private OrderDesk desk(HttpClient http, Catalogue catalogue, FaultCounts counts) {
        return new OrderDesk(journal == null ? direct(http, catalogue, counts) : routed(http, catalogue, counts), plant,
                Executors.newVirtualThreadPerTaskExecutor());
    }

    private PatientCoordinator patient(HttpClient http, CoordinatorNodes nodes, FaultCounts counts) {
        return new PatientCoordinator(new RestClient(http, nodes, ANSWER_WAIT), new DtmClient(http, nodes, ANSWER_WAIT),
                faults.equals("on") ? new FaultPlan(seed, plannedOrders) : null, counts);
    }

    private Placement direct(HttpClient http, Catalogue catalogue, FaultCounts counts) {
        PatientCoordinator patient = patient(http, new CoordinatorNodes(coordinator, Credentials.ofTenants(tokens)),
                counts);
        Services participants = new Services(services);
        SagaFlow saga = new SagaFlow(patient, patient::await, participants);
        return new DirectPlacement(catalogue, patient,
                new TccFlow(patient, new TryCaller(http), participants, plant, false),
                saga, saga::placeMixed);
    }

    private Placement routed(HttpClient http, Catalogue catalogue, FaultCounts counts) {
        URI engine = Objects.requireNonNull(old, "--old is missing");
        Services participants = new Services(services);
        CoordinatorNodes nodes = new CoordinatorNodes(List.of(engine));
        return new RoutedPlacement(Objects.requireNonNull(journal), engine, coordinator.getFirst(), catalogue,
                new SagaFlow(patient(http, nodes, counts), new DtmClient(http, nodes, ANSWER_WAIT)::await,
                        participants),
                new TccFlow(patient(http, new CoordinatorNodes(coordinator), counts), new TryCaller(http), participants,
                        plant, true));
    }
}

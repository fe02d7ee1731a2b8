package io.holdfast.tests.move.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.FreePort;
import io.holdfast.tests.faults.FaultNetwork;
import io.holdfast.tests.faults.Relay;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.Reach;
import io.holdfast.tests.process.ServerGroup;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the operator adds to the platform: a cluster, two proxies behind a load balancer, and the controller. Not thread-safe. */
final class Migration implements AutoCloseable {

    static final Map<String, Host> PROXIES = Map.of("route-1", Host.ROUTE_1, "route-2", Host.ROUTE_2);
    static final String PROXY_KEY = "routeservice";
    static final String CLUSTER_KEY = "holdfastservice";

    private static final String TOKEN = "the-token-of-the-platform-migration";
    private static final int PROXY_PORT = 36801;
    /** Seven JVMs share the machine, so they do without the optimizing compiler. */
    private static final Map<String, String> ENVIRONMENT = Map.of("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1",
            "HOLDFAST_TOKEN", TOKEN, "HOLDFAST_JOURNAL_USER", DtmPlatform.USER, "HOLDFAST_JOURNAL_PASSWORD",
            DtmPlatform.PASSWORD);
    private static final Duration GATE_LIMIT = Duration.ofSeconds(150);
    private static final long RETRY_MILLIS = 3_000;

    private final FaultNetwork network;
    private final Processes processes;
    private final DtmPlatform platform;
    private final Place operator;
    private final ServerGroup cluster;
    private final Relay balancer;

    /** Starts the cluster and writes the settings. All gates keep their default thresholds; only the periods are shorter. */
    Migration(FaultNetwork network, Processes processes, DtmPlatform platform) throws Exception {
        this.network = network;
        this.processes = processes;
        this.platform = platform;
        operator = new Place(network.address(FaultNetwork.CLIENTS), List.of(), ENVIRONMENT);
        cluster = new ServerGroup(processes.directory(),
                Stream.of(Host.NODE_1, Host.NODE_2, Host.NODE_3).map(this::place).toList(), """
                        token: %s
                        insecure: true
                        allow: [%s]
                        trustedNetworks: [%s/32, %s/32]
                        discovery: {driver: go-zero, target: "%s", endpoint: "%s"}
                        """.formatted(TOKEN, network.range(), place(Host.SHOPS).address(), place(Host.BANKS).address(),
                        platform.registration(CLUSTER_KEY), ServerGroup.OWN_ENDPOINT),
                TOKEN);
        balancer = new Relay(operator.address(),
                PROXIES.values().stream().map(host -> new InetSocketAddress(place(host).address(), PROXY_PORT))
                        .toList());
        write("token.txt", TOKEN);
        write("move.yaml", """
                service: payments
                journal: "%s"
                old: {engine: "%s", flows: [%s]}
                new: {engine: ["%s"]}
                keys: {merchant: {header: x-merchant}}
                steps: [0%%, 50%%, 100%%, drain]
                hold: {0%%: 10s}
                gates: {window: 20s, least: 60, sql: ["%s"], ask: ["%s"]}
                """.formatted(platform.jdbcUrl("journal"), platform.dtmUrl(), String.join(", ", DtmPlatform.FLOWS),
                String.join("\", \"", cluster.urls()), Ledger.DUPLICATE_EFFECTS, platform.healthUrl()));
    }

    private Place place(Host host) {
        return network.place(host.number, ENVIRONMENT);
    }

    void write(String file, String text) throws IOException {
        Files.writeString(processes.directory().resolve(file), text);
    }

    /** Creates the journal with the statements that the first {@code plan} prints. */
    void createJournal() throws Exception {
        platform.ledger().execute("create database journal");
        String plan = run(1, "plan");
        List<String> statements = Pattern.compile("(?ims)^\\s*create (table|index|unique) .*?;$").matcher(plan)
                .results()
                .map(MatchResult::group).toList();
        assertThat(statements).as("SQL in %s", plan).isNotEmpty();
        platform.ledger().execute("use journal;" + String.join("", statements));
    }

    void startProxiesAndController() throws Exception {
        for (Map.Entry<String, Host> proxy : PROXIES.entrySet()) {
            Place place = place(proxy.getValue());
            processes.start(proxy.getKey(), place,
                    ServerProcess.command(List.of("route", "--listen", place.address(), "--insecure",
                            "--token-file", "token.txt", "--trust", network.range(), "--discovery-driver", "go-zero",
                            "--discovery-target",
                            platform.registration(PROXY_KEY), "--discovery-endpoint",
                            place.address() + ":" + PROXY_PORT)));
        }
        start("guard", "--port", Integer.toString(FreePort.choose()));
        for (String proxy : PROXIES.keySet()) {
            awaitProxy(proxy);
        }
    }

    void awaitProxy(String name) throws Exception {
        processes.await(name, "is ready", () -> processes.output(name).contains("routing payments at"));
    }

    /** Starts {@code holdfast migrate COMMAND} as a process with the name of the command. */
    void start(String command, String... options) throws IOException {
        processes.start(command, operator,
                ServerProcess.command(Stream.concat(Stream.of("migrate", command), Stream.of(options)).toList()));
    }

    /** Returns the output of a command, which must exit with this code. */
    String run(int exitCode, String command, String... options) throws Exception {
        start(command, options);
        int actual = processes.awaitExit(command);
        String output = processes.output(command);
        assertThat(actual).as("exit code of %s %s, which printed:%n%s", command, List.of(options), output)
                .isEqualTo(exitCode);
        assertThat(output).doesNotContain(DtmPlatform.PASSWORD, TOKEN);
        return output;
    }

    /** Repeats a command for as long as it reports an obstacle. */
    void runUntilAccepted(String command, String... options) throws Exception {
        long deadline = System.nanoTime() + GATE_LIMIT.toNanos();
        start(command, options);
        while (processes.awaitExit(command) == 1 && System.nanoTime() - deadline < 0) {
            Eventually.pass(RETRY_MILLIS);
            processes.startAgain(command);
        }
        assertThat(processes.awaitExit(command))
                .as("exit code of %s %s, which printed:%n%s", command, List.of(options), processes.output(command))
                .isZero();
    }

    String proxyUrl() {
        return "http://" + operator.address() + ":" + balancer.port();
    }

    ServerGroup cluster() {
        return cluster;
    }

    /** The gids that the cluster lists for a query string. */
    Set<String> gids(String filter) throws Exception {
        try (DtmWire wire = new DtmWire(new Reach(cluster.urls(), TOKEN, Duration.ofSeconds(20), ""))) {
            return wire.all(filter).stream().map(transaction -> transaction.path("gid").asText())
                    .collect(Collectors.toSet());
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        balancer.close();
    }
}

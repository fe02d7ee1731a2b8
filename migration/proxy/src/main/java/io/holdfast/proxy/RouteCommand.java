package io.holdfast.proxy;

import io.holdfast.config.ConfigException;
import io.holdfast.discovery.Discovery;
import io.holdfast.discovery.DiscoveryOptions;
import io.holdfast.migration.Migration;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.settings.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the router as a process beside callers in other languages. */
@Command(name = "route", description = "Runs the migration router as a proxy for dtm clients and non-Java callers.", mixinStandardHelpOptions = true)
public final class RouteCommand implements Callable<Integer> {

    /** The gid indexes can occupy one connection per engine. */
    private static final int MIN_CONNECTIONS = 4;
    /** A registry outage must not keep the proxy out of a load balancer for longer than this. */
    private static final int REGISTRATION_TIMEOUT_SECONDS = 30;

    record Listening(String url) {}

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Mixin
    private final RouteListenOptions listen = new RouteListenOptions();

    @Option(names = "--port", defaultValue = "36801", paramLabel = "PORT", description = "Port to listen on (default: ${DEFAULT-VALUE}).")
    private int port;

    @Option(names = "--drain-delay", defaultValue = "3s", paramLabel = "TIME", description = "How long to keep accepting connections after SIGTERM while /health/ready fails (default: ${DEFAULT-VALUE}).")
    private String drainDelay = "";

    @Option(names = "--journal-connections", defaultValue = "16", paramLabel = "N", description = "Maximum number of connections to the journal (default: ${DEFAULT-VALUE}).")
    private int connections;

    @Option(names = "--retired", paramLabel = "UPSTREAM", description = "An engine that is gone permanently and whose gids clients no longer retry. Repeatable.")
    private List<String> retired = new ArrayList<>();

    @Mixin
    private final DiscoveryOptions registry = new DiscoveryOptions();

    @Option(names = "--discovery-endpoint", paramLabel = "HOST:PORT", description = DiscoveryOptions.ENDPOINT_HELP)
    private @Nullable String discoveryEndpoint;

    /** For the command line. */
    public RouteCommand() {
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Duration delay = Duration.ofMillis(options.millis("--drain-delay", drainDelay));
        if (connections < MIN_CONNECTIONS) {
            throw options
                    .usage("--journal-connections is " + connections + "; allowed: " + MIN_CONNECTIONS + " or more");
        }
        if (registry.driver() != null && discoveryEndpoint == null) {
            throw options.usage(
                    "--discovery-driver requires --discovery-endpoint: the proxy uses the registry only to register");
        }
        CompletableFuture<Void> stopping = new CompletableFuture<>();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        try (Discovery discovery = new Discovery(registry.config(discoveryEndpoint));
                Migration migration = options.open(Migration::new);
                RouteServer server = open(migration, discovery);
                GidRulesCopier gidRules = new GidRulesCopier(migration)) {
            gidRules.start();
            // The JVM ends as soon as the hook returns.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                stopping.complete(null);
                stopped.join();
            }));
            // A rolling restart stops the next instance once this one is ready, so clients must be able to find it by then.
            discovery.register(() -> true);
            CompletableFuture.anyOf(discovery.whenRegistered(), stopping)
                    .completeOnTimeout(false, REGISTRATION_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
            server.markReady();
            options.print(List.of("routing " + migration.settings().service() + " at " + server.url()),
                    new Listening(server.url()));
            stopping.join();
            discovery.deregister();
            server.drain(delay);
            return ExitCode.OK;
        } catch (ConfigException e) {
            throw options.usage(String.valueOf(e.getMessage()));
        } finally {
            stopped.complete(null);
        }
    }

    private RouteServer open(Migration migration, Discovery discovery) throws IOException, InterruptedException {
        Settings settings = migration.settings();
        for (String name : retired) {
            if (!settings.upstreams().contains(name)) {
                throw options.usage("--retired is " + name + "; allowed: " + String.join(", ", settings.upstreams()));
            }
        }
        migration.resizePool(connections);
        return new RouteServer(settings, migration.engines(), Set.copyOf(retired), discovery::nameUse, migration.pool(),
                listen, port);
    }
}

package io.holdfast.examples.stock;

import io.holdfast.api.Operation;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.participant.FencedStore;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.Route;
import io.holdfast.examples.participant.ServiceOptions;
import io.holdfast.examples.rest.CoordinatorNodes;
import io.holdfast.examples.rest.Credentials;
import io.holdfast.examples.rest.RestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The stock service as a separate process. Prints {@code listening PORT} when it is ready. */
@Command(name = "stock-service", description = "The stock service of the demo.")
public final class StockService implements Callable<Integer> {
    private static final Duration ANSWER_WAIT = Duration.ofSeconds(3);

    @Mixin
    private ServiceOptions options = new ServiceOptions();

    @Option(names = "--redis-port", description = "Port of a local Redis server for the stock of hot items. By default, all stock is in the database.")
    private @Nullable Integer redisPort;

    @Option(names = "--coordinator", required = true, split = ",", description = "URLs of all nodes of the coordinator.")
    private List<URI> coordinator = List.of();

    @Option(names = "--url", required = true, description = "URL at which the coordinator reaches this service.")
    private String url = "";

    @Option(names = "--tokens", description = "Directory with the token of each tenant.")
    private @Nullable Path tokens;

    public static void main(String[] args) {
        System.exit(new CommandLine(new StockService()).setExpandAtFiles(false).execute(args));
    }

    /** The addresses of the service with their effects. */
    static List<Route> routes(PlantedBug plant) {
        List<Route> routes = MallService.STOCK.routes(StockTables::reserve, StockTables::sell, StockTables::release,
                StockTables::take, StockTables::putBack);
        if (plant == PlantedBug.STOCK_WITHOUT_CHECK) {
            return routes.stream().map(route -> route.doing(Operation.TRY, StockTables::reserveUnchecked)
                    .doing(Operation.ACTION, StockTables::takeUnchecked)).toList();
        }
        if (plant == PlantedBug.CONFIRM_DOES_NOTHING) {
            return routes.stream().map(route -> route.doing(Operation.CONFIRM, (connection, delivery) -> {
                // reports success without an effect
            })).toList();
        }
        return routes;
    }

    @Override
    public Integer call() throws Exception {
        List<Route> routes = new ArrayList<>(routes(options.plant()));
        routes.addAll(List.of(NestedTcc.ACTION, NestedTcc.COMPENSATION));
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            RestClient client = new RestClient(http, new CoordinatorNodes(coordinator, Credentials.ofTenants(tokens)),
                    ANSWER_WAIT);
            UnaryOperator<FencedStore> nesting = database -> new NestedTcc(database, routes, client, URI.create(url));
            if (redisPort == null) {
                options.serve(routes, nesting);
            } else {
                serveWithRedis(routes, nesting, redisPort);
            }
        }
        return CommandLine.ExitCode.OK;
    }

    private void serveWithRedis(List<Route> routes, UnaryOperator<FencedStore> nesting, int port)
            throws SQLException, IOException {
        Set<Long> hotSkus;
        try (Connection connection = DriverManager.getConnection(options.jdbcUrl())) {
            hotSkus = StockTables.hotSkus(connection);
        }
        try (RedisStock redis = RedisStock.connect(port)) {
            options.serve(routes, database -> new HotAndColdStock(hotSkus, redis, nesting.apply(database)));
        }
    }
}

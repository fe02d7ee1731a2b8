package io.holdfast.move;

import io.holdfast.config.ConfigException;
import io.holdfast.move.route.RouteServer;
import io.holdfast.move.settings.Settings;
import io.holdfast.move.web.RouteListenOptions;
import io.holdfast.router.Flow;
import io.holdfast.router.Router;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the router as a process beside callers in other languages. */
@Command(name = "route", description = "Runs the migration router as an HTTP proxy for dtm clients and non-Java callers.", mixinStandardHelpOptions = true)
public final class RouteCommand implements Callable<Integer> {

    record Listening(String url) {}

    @Mixin
    private final MoveOptions options = new MoveOptions();

    @Mixin
    private final RouteListenOptions listen = new RouteListenOptions();

    @Option(names = "--port", defaultValue = "36801", paramLabel = "PORT", description = "Port to listen on (default: ${DEFAULT-VALUE}).")
    private int port;

    /** For the command line. */
    public RouteCommand() {
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Context context = options.open()) {
            Settings settings = context.settings();
            Flow<Void> elsewhere = (nothing, attempt) -> {
                throw new IllegalStateException("the caller carries out the request");
            };
            Map<String, String> engines = new LinkedHashMap<>();
            engines.put(settings.old().name(), settings.old().engine());
            engines.put(settings.fresh().name(), settings.fresh().engine());
            Router<Void> router = Router.<Void>of(settings.service()).journal(context.pool())
                    .upstream(settings.old().name(), settings.old().mode(), context.old(), elsewhere)
                    .upstream(settings.fresh().name(), settings.old().mode(), context.fresh(), elsewhere).open();
            try (RouteServer server = new RouteServer(settings.service(), router, engines,
                    Objects.requireNonNullElse(System.getenv("HOLDFAST_TOKEN"), ""), listen, port)) {
                CountDownLatch stopped = new CountDownLatch(1);
                Runtime.getRuntime().addShutdownHook(new Thread(stopped::countDown));
                options.print(List.of("routing " + settings.service() + " at " + server.url()),
                        new Listening(server.url()));
                stopped.await();
                return ExitCode.OK;
            }
        } catch (ConfigException e) {
            throw options.usage(String.valueOf(e.getMessage()));
        }
    }
}

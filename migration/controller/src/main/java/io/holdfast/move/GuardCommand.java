package io.holdfast.move;

import io.holdfast.config.ConfigException;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.web.ListenOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a guard until it is stopped. */
@Command(name = "guard", description = "Runs the migration controller, which reconciles the journal with both engines, evaluates the gates and rolls back automatically.", mixinStandardHelpOptions = true)
final class GuardCommand implements Callable<Integer> {

    record Listening(String url) {}

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Mixin
    private final ListenOptions listen = new ListenOptions();

    @Option(names = "--port", defaultValue = "36800", paramLabel = "PORT", description = "Port for the status page and metrics (default: ${DEFAULT-VALUE}).")
    private int port;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Context context = options.open(Context::new);
                var _ = context.etcd().follow();
                Guard guard = new Guard(context);
                GuardPage page = new GuardPage(guard, context, listen, port)) {
            CountDownLatch stopped = new CountDownLatch(1);
            Runtime.getRuntime().addShutdownHook(new Thread(stopped::countDown));
            guard.start();
            options.print(
                    List.of("watching " + context.settings().service() + ": " + page.url(),
                            "console: " + page.consoleUrl()),
                    new Listening(page.url()));
            stopped.await();
            return ExitCode.OK;
        } catch (ConfigException e) {
            throw options.usage(String.valueOf(e.getMessage()));
        }
    }
}

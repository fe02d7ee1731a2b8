package io.holdfast.examples.demo;

import io.holdfast.components.HoldfastServer;
import io.holdfast.components.MissingProgramException;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.gateway.Backoff;
import io.holdfast.examples.journal.JournalWriter;
import io.holdfast.examples.load.GatewayClient;
import io.holdfast.examples.load.LoadGenerator;
import io.holdfast.examples.load.LoadStatistics;
import io.holdfast.examples.load.WarmUp;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.rest.CoordinatorNodes;
import io.holdfast.examples.rest.Credentials;
import io.holdfast.examples.rest.RestClient;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.examples.verifier.Findings;
import io.holdfast.examples.verifier.SchemaIsolation;
import io.holdfast.examples.verifier.Verifier;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/** One complete run of the demo, from the start to the report. It removes everything that it has created. */
final class Demo {
    /** The demo only counts the answers, so it can wait: a coordinator under load answers late. */
    private static final Duration ANSWER_WAIT = Duration.ofSeconds(15);
    private static final Duration STOP_WAIT = Duration.ofSeconds(30);
    private static final Duration SETTLE_WAIT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 100;

    /** Receives the report while the shop is still running. */
    interface Publisher {
        void publish(Report report) throws IOException;
    }

    /** An automatic rate starts at its minimum, and is raised after the warm-up. */
    private DemoSettings settings;
    private final PrintWriter out;
    private final Recovery recovery = new Recovery();
    private final LoadStatistics statistics = new LoadStatistics();

    Demo(DemoSettings settings, PrintWriter out) {
        this.settings = settings.automaticRate() ? settings.withRate(AutomaticRate.lowest(settings)) : settings;
        this.out = out;
    }

    /**
     * Runs the demo inside the directory. With {@code --keep}, returns only if the verification fails.
     *
     * @throws MissingProgramException if the machine lacks something
     * @throws IOException           if a process of the run fails
     */
    Report run(WorkDirectory directory, Publisher publisher)
            throws MissingProgramException, IOException, SQLException, InterruptedException {
        say("seed " + settings.seed() + ": starting the shop, faults "
                + (settings.faults() ? "on" : "off") + ", kills " + settings.kills());
        RunningShop shop = RunningShop.start(settings, directory);
        Credentials administrator = settings.tenants() > 0 ? _ -> shop.tokens().admin() : Credentials.NONE;
        RestClient coordinator = new RestClient(new CoordinatorNodes(shop.config().coordinator(), administrator),
                ANSWER_WAIT);
        awaitReady(coordinator, shop);
        say("coordinator " + shop.config().coordinator().stream().map(URI::toString).collect(Collectors.joining(" "))
                + ", gateway " + shop.config().gateway());
        for (MallService service : MallService.values()) {
            say(service.wireName() + " service " + shop.config().service(service) + ", database "
                    + shop.evidence().url(service));
        }
        if (shop.config().hasTenants()) {
            say(settings.tenants() + " tenants, settings " + shop.tokens().settingsFile());
        }
        if (shop.evidence().redisPort() != null) {
            say("hot items in Redis, port " + shop.evidence().redisPort());
        }
        say("console  " + shop.consoleUrl()
                + (settings.keep() || settings.move() ? "" : " (add --keep to use it after the run)"));
        if (shop.config().hasTenants()) {
            say("         sign in with the token in " + shop.tokens().adminFile());
        }
        Report report;
        try (JournalWriter journal = new JournalWriter(shop.evidence().journal())) {
            report = play(shop, coordinator, journal);
        }
        publisher.publish(report);
        if (settings.keep() && report.isOk()) {
            new KeptShop(settings, shop, coordinator, out).run();
        }
        return report;
    }

    private void warmUp(RunningShop shop, GatewayClient gateway) throws IOException, SQLException {
        say("warming up");
        Market provisioned = settings.market();
        double ordersPerSecond = new WarmUp(provisioned, gateway).run();
        String origin = "";
        if (settings.automaticRate()) {
            settings = settings.withRate(AutomaticRate.choose(settings, ordersPerSecond));
            shop.backends().enlarge(provisioned, settings.market());
            origin = " (the warm-up reached " + Math.round(ordersPerSecond) + ")";
        }
        say(settings.orders() + " orders in " + settings.seconds() + " s, " + settings.rate() + " per second" + origin);
    }

    private static void awaitReady(RestClient coordinator, RunningShop shop) throws IOException, InterruptedException {
        for (HoldfastServer node : shop.nodes()) {
            node.process().await(() -> {
                if (!coordinator.areReady(List.of(node.url()))) {
                    throw new IOException("its readiness check fails");
                }
            });
        }
    }

    /** Returns the number of transactions that are still unfinished at the time limit; 1 if the coordinator does not respond. */
    private static int awaitSettled(RestClient coordinator) throws InterruptedException {
        Backoff backoff = new Backoff(POLL_MILLIS, 2 * POLL_MILLIS, SETTLE_WAIT.toSeconds());
        int unfinished;
        do {
            unfinished = coordinator.unfinishedCount().orElse(1);
        } while (unfinished > 0 && backoff.pause());
        return unfinished;
    }

    private Report play(RunningShop shop, RestClient coordinator, JournalWriter journal)
            throws IOException, SQLException, InterruptedException {
        FaultTotals faults = new FaultTotals();
        Killer killer;
        try (GatewayClient gateway = new GatewayClient(shop.config().gateway())) {
            warmUp(shop, gateway);
            LoadGenerator load = new LoadGenerator(settings.market(), gateway, journal, statistics, recovery::decided,
                    settings.orders(),
                    settings.rate());
            if (settings.automaticRate()) {
                load.pauseAt(AutomaticRate.MAX_OPEN_ORDERS);
            }
            killer = runLoad(shop, coordinator, load, faults);
        }
        say("waiting for pending calls to complete");
        int unfinished = awaitSettled(coordinator);
        shop.requireAlive();
        faults.add(shop.config().gateway());
        for (URI service : shop.config().services().values()) {
            faults.awaitDelivered(service, SETTLE_WAIT);
            faults.add(service);
        }
        MoveResult moved = null;
        MigrationDriver move = shop.move();
        if (move != null) {
            unfinished += move.awaitEnd(SETTLE_WAIT);
            moved = move.result();
        }
        if (!settings.keep()
                && System.getenv().keySet().stream().anyMatch(name -> name.startsWith("OTEL_EXPORTER_OTLP_"))) {
            // A graceful shutdown exports the remaining spans.
            for (HoldfastServer node : shop.nodes()) {
                node.process().stop(STOP_WAIT);
            }
        }
        Findings findings = Verifier.verify(shop.evidence(), settings.tenants());
        SchemaIsolation isolation = settings.tenants() == 0
                ? null
                : SchemaIsolation.measure(shop.evidence(), Tenant.first(settings.tenants()));
        return new Report(new RunResult(settings, findings, statistics, faults.totals(), killer.unfinishedAtKills(),
                killer.gatewayKillCount(), killer.workerKillCount(), recovery.recoveriesMillis(), unfinished, moved,
                isolation));
    }

    private Killer runLoad(RunningShop shop, RestClient coordinator, LoadGenerator load, FaultTotals faults)
            throws IOException, InterruptedException {
        try (ExecutorService runner = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> loading = runner.submit(() -> {
                load.run();
                return null;
            });
            Killer killer = new Killer(shop, coordinator, recovery, load, statistics, faults, loading::isDone,
                    settings.wantedUnfinished());
            MigrationDriver move = shop.move();
            Future<?> moving = move == null ? loading : runner.submit(() -> {
                move.run(loading::isDone);
                return null;
            });
            try (Progress progress = Progress.start(out, statistics, killer::killCount)) {
                killer.run(KillPlan.kills(settings));
                loading.get();
                moving.get();
                return killer;
            } catch (ExecutionException e) {
                throw new IOException((loading.state() == Future.State.FAILED ? "the load generator" : "the migration")
                        + " failed: " + e.getCause(), e);
            } finally {
                loading.cancel(true);
            }
        }
    }

    private void say(String text) {
        out.println(text);
        out.flush();
    }
}

package io.holdfast.examples.demo;

import io.holdfast.examples.journal.JournalWriter;
import io.holdfast.examples.judge.Findings;
import io.holdfast.examples.judge.Judge;
import io.holdfast.examples.judge.SchemaIsolation;
import io.holdfast.examples.load.GatewayClient;
import io.holdfast.examples.load.LoadGenerator;
import io.holdfast.examples.load.Tally;
import io.holdfast.examples.load.WarmUp;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.process.MissingMeansException;
import io.holdfast.examples.process.WorkDirectory;
import io.holdfast.examples.rest.CoordinatorNodes;
import io.holdfast.examples.rest.RestClient;
import io.holdfast.examples.tenant.Tenant;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** One complete run of the demo, from the start to the report. It removes everything that it has created. */
final class Demo {
    private static final Duration START_WAIT = Duration.ofSeconds(60);
    /** The demo only counts the answers, so it can wait: a coordinator under load answers late. */
    private static final Duration ANSWER_WAIT = Duration.ofSeconds(15);
    private static final Duration CONNECT_WAIT = Duration.ofSeconds(1);
    private static final Duration SETTLE_WAIT = Duration.ofSeconds(60);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Receives the report while the shop is still running. */
    interface Publisher {
        void publish(Report report) throws IOException;
    }

    /** An automatic rate starts at its minimum, and is raised after the warm-up. */
    private DemoSettings settings;
    private final String coordinatorMainClass;
    private final PrintWriter out;
    private final Recovery recovery = new Recovery();
    private final Tally tally = new Tally();

    /** @param coordinatorMainClass supports {@code server --data DIR --port P} */
    Demo(DemoSettings settings, String coordinatorMainClass, PrintWriter out) {
        this.settings = settings.automaticRate() ? settings.withRate(AutomaticRate.lowest(settings)) : settings;
        this.coordinatorMainClass = coordinatorMainClass;
        this.out = out;
    }

    /**
     * Runs the demo inside the directory. With {@code --keep}, returns only if the verification fails.
     *
     * @throws MissingMeansException if the machine lacks something
     * @throws IOException           if a process of the run fails
     */
    Report run(WorkDirectory directory, Publisher publisher)
            throws MissingMeansException, IOException, SQLException, InterruptedException {
        say("seed " + settings.seed() + ": starting the shop, faults "
                + (settings.faults() ? "on" : "off") + ", kills " + settings.kills());
        Stage stage = Stage.start(settings, directory, coordinatorMainClass);
        try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_WAIT).build()) {
            RestClient coordinator = new RestClient(http,
                    new CoordinatorNodes(stage.coordinator().urls(), stage.administrator()), ANSWER_WAIT);
            awaitReady(coordinator, stage.coordinator());
            say("coordinator " + stage.coordinator().urls().stream().map(URI::toString).collect(Collectors.joining(" "))
                    + ", gateway " + stage.gateway().url());
            for (MallService service : MallService.values()) {
                say(service.wireName() + " service " + stage.services().get(service) + ", database "
                        + stage.evidence().url(service));
            }
            if (stage.tokens() != null) {
                say(settings.tenants() + " tenants, settings " + stage.tokens().settingsFile());
            }
            if (stage.evidence().redisPort() != null) {
                say("hot items in Redis, port " + stage.evidence().redisPort());
            }
            say("console  " + stage.consoleUrl()
                    + (settings.keep() || settings.move() ? "" : " (add --keep to use it after the run)"));
            if (stage.tokens() != null) {
                say("         sign in with the token in " + stage.tokens().adminFile());
            }
            Report report;
            try (JournalWriter journal = new JournalWriter(stage.evidence().journal())) {
                report = play(stage, http, coordinator, journal);
            }
            publisher.publish(report);
            if (settings.keep() && report.isOk()) {
                new KeptShop(settings, stage, http, coordinator, out).run();
            }
            return report;
        }
    }

    private void warmUp(Stage stage, GatewayClient gateway) throws IOException, SQLException {
        say("warming up");
        Market provisioned = settings.market();
        double ordersPerSecond = new WarmUp(provisioned, gateway).run();
        String origin = "";
        if (settings.automaticRate()) {
            settings = settings.withRate(AutomaticRate.choose(settings, ordersPerSecond));
            stage.backends().enlarge(provisioned, settings.market());
            origin = " (the warm-up reached " + Math.round(ordersPerSecond) + ")";
        }
        say(settings.orders() + " orders in " + settings.seconds() + " s, " + settings.rate() + " per second" + origin);
    }

    private void awaitReady(RestClient client, Coordinator coordinator) throws IOException, InterruptedException {
        long giveUpAtNanos = System.nanoTime() + START_WAIT.toNanos();
        while (!client.isReady()) {
            coordinator.requireAlive();
            if (System.nanoTime() - giveUpAtNanos >= 0) {
                throw new IOException("the coordinator did not respond within " + START_WAIT.toSeconds() + " s");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private Report play(Stage stage, HttpClient http, RestClient coordinator, JournalWriter journal)
            throws IOException, SQLException, InterruptedException {
        FaultTotals faults = new FaultTotals(http);
        Killer killer;
        try (GatewayClient gateway = new GatewayClient(stage.gateway().url())) {
            warmUp(stage, gateway);
            LoadGenerator load = new LoadGenerator(settings.market(), gateway, journal, tally, recovery,
                    settings.orders(),
                    settings.rate());
            if (settings.automaticRate()) {
                load.pauseAt(AutomaticRate.MAX_OPEN_ORDERS);
            }
            killer = runLoad(stage, coordinator, load, () -> faults.add(stage.gateway().url()));
        }
        say("waiting for pending calls to complete");
        int unfinished = Settlement.await(coordinator, SETTLE_WAIT);
        stage.coordinator().requireAlive();
        stage.gateway().requireAlive();
        faults.add(stage.gateway().url());
        for (URI service : stage.services().values()) {
            faults.awaitDelivered(service, SETTLE_WAIT);
            faults.add(service);
        }
        MoveResult moved = null;
        Mover move = stage.move();
        if (move != null) {
            unfinished += move.awaitEnd(SETTLE_WAIT);
            moved = move.result();
        }
        if (!settings.keep()
                && System.getenv().keySet().stream().anyMatch(name -> name.startsWith("OTEL_EXPORTER_OTLP_"))) {
            stage.coordinator().stop();
        }
        Findings findings = Judge.judge(stage.evidence(), settings.tenants());
        SchemaIsolation isolation = settings.tenants() == 0
                ? null
                : SchemaIsolation.measure(stage.evidence(), Tenant.first(settings.tenants()));
        return new Report(new RunResult(settings, findings, tally, faults.totals(), killer.unfinishedAtKills(),
                killer.gatewayKillCount(), killer.workerKillCount(), recovery.recoveriesMillis(), unfinished, moved,
                isolation));
    }

    private Killer runLoad(Stage stage, RestClient coordinator, LoadGenerator load, Killer.LastWords lastWords)
            throws IOException, InterruptedException {
        try (ExecutorService runner = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> loading = runner.submit(() -> {
                load.run();
                return null;
            });
            Killer killer = new Killer(stage, coordinator, recovery, load, tally, lastWords, loading::isDone,
                    settings.wantedUnfinished());
            Mover move = stage.move();
            Future<?> moving = move == null ? loading : runner.submit(() -> {
                move.run(loading::isDone);
                return null;
            });
            try (Progress progress = Progress.start(out, tally, killer::killCount)) {
                killer.run(KillPlan.kills(settings));
                loading.get();
                moving.get();
                return killer;
            } catch (ExecutionException e) {
                throw new IOException("the load generator failed: " + e.getCause(), e);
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

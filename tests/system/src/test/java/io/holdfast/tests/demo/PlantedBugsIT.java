package io.holdfast.tests.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The demo as it is shipped, with a mistake built in on purpose: the verifier has to find each, by the figure that is there for it. A
 * short run for each, two at a time and beside nothing else, because each is eight processes.
 */
@Tag("alone")
@Tag("nightly")
class PlantedBugsIT {
    private static final int AT_ONCE = 2;
    private static final int FAILED = 1;
    private static final long LIMIT_SECONDS = 300;

    /** A mistake, the figure that gives it away, and what shows it in a short run: some need nothing but orders. */
    private enum Plant {
        // @formatter:off
        CANCEL_TRIES_AGAIN("frozenLeftCent", "off"),
        STOCK_WITHOUT_CHECK("oversold", "off"),
        CONFIRM_DOES_NOTHING("reservationsLeft", "off"),
        COUPON_CANCEL_BURNS("mixedDecisions", "off"),
        GATEWAY_FORGETS_A_BRANCH("reservationsLeft", "off"),
        ORDER_WITHOUT_FENCE("duplicated", "on"),
        DOUBLE_CONFIRM("doubleEffects", "on"),
        WRONG_REFUND("mischargedCent", "on"),
        NO_FENCE("duplicated", "on"),
        NO_FENCE_CANCEL("frozenLeftCent", "on"),
        LOST_UPDATE("ledgerDriftCent", "on"),
        GATEWAY_PLACES_TWICE("duplicated", "on");
        // @formatter:on

        private final String figure;
        private final String faults;

        Plant(String figure, String faults) {
            this.figure = figure;
            this.faults = faults;
        }

        private String option() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private record Outcome(int exitCode, String said, JsonNode report, boolean keptEvidence) {}

    private static final Map<Plant, Future<Outcome>> RUNS = new EnumMap<>(Plant.class);
    private static final ExecutorService RUNNERS = Executors.newFixedThreadPool(AT_ONCE);

    @TempDir
    private static Path place;

    @BeforeAll
    static void startAll() {
        for (Plant plant : Plant.values()) {
            RUNS.put(plant, RUNNERS.submit(() -> run(plant)));
        }
    }

    @AfterAll
    static void endAll() {
        RUNNERS.shutdownNow();
    }

    @TestFactory
    Stream<DynamicTest> verifierFinds() {
        return RUNS.entrySet().stream().map(run -> DynamicTest.dynamicTest(run.getKey().option(),
                () -> requireFound(run.getKey(), run.getValue().get())));
    }

    private static void requireFound(Plant plant, Outcome outcome) {
        assertThat(outcome.exitCode).as("%s", outcome.said).isEqualTo(FAILED);
        assertThat(outcome.report.path("verdict").asText()).isEqualTo("failed");
        assertThat(outcome.report.findValue(plant.figure).asLong()).as("%s", outcome.report).isPositive();
        assertThat(outcome.report.path("details").path("failures").toString()).contains(plant.figure + "=");
        assertThat(outcome.keptEvidence).as("what the verifier saw is kept").isTrue();
    }

    private static Outcome run(Plant plant) throws Exception {
        Path directory = Files.createDirectory(place.resolve(plant.option()));
        long began = System.nanoTime();
        DemoProcess demo = DemoProcess.start(directory, "--seconds=4", "--rate=40", "--kills=0", "--seed=20261122",
                "--faults=" + plant.faults, "--plant=" + plant.option());
        try {
            if (!demo.process().waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError(plant + " does not end; it said: " + demo.said());
            }
        } finally {
            demo.process().destroy(); // so that it clears up
        }
        System.out.println("PLANTED: " + plant.option() + " took ms="
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
        if (!Files.exists(demo.report())) {
            throw new AssertionError(plant + " left no report; it said: " + demo.said());
        }
        return new Outcome(demo.process().exitValue(), demo.said(),
                new ObjectMapper().readTree(demo.report().toFile()),
                Files.exists(directory.resolve("report.json.evidence")));
    }
}

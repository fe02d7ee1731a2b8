package io.holdfast.bench.soak;

import io.holdfast.bench.measure.Callers;
import io.holdfast.bench.process.Jvms;
import io.holdfast.bench.process.Progress;
import io.holdfast.bench.wire.DtmWire;
import io.holdfast.bench.wire.FirstDecision;
import io.holdfast.components.HoldfastServer;
import io.holdfast.components.WorkDirectory;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** One soak test: starts a server in its own JVM, applies load, takes samples, kills the server, and checks the result. */
final class Soak {

    private static final String SERVER = "server";

    private final SoakPlan plan;
    private final WorkDirectory files;
    private final String serverMain;
    private final Progress progress;

    Soak(SoakPlan plan, WorkDirectory files, String serverMain, Progress progress) {
        this.plan = plan;
        this.files = files;
        this.serverMain = serverMain;
        this.progress = progress;
    }

    /** @param csv receives a line for each sample immediately */
    SoakVerdict run(Path csv) throws Exception {
        Path data = HoldfastServer.dataDirectory(files, SERVER);
        HoldfastServer.Options options = Jvms.server(serverMain, Map.of(), "retention:",
                "  confirmedMillis: " + plan.retentionMillis(),
                "  cancelledMillis: " + plan.retentionMillis(), "  settledMillis: " + plan.retentionMillis());
        UnfinishedTransactions unfinished = new UnfinishedTransactions();
        List<SoakSample> samples;
        SoakLoad load;
        List<String> missing;
        try (HoldfastServer server = HoldfastServer.start(files, SERVER, options).awaitListening();
                DtmWire wire = new DtmWire(server.address())) {
            load = new SoakLoad(server.address(), plan);
            load.start();
            unfinished.begin(wire, plan.unfinished());
            samples = sample(new SoakSampler(server, data, load), wire, csv);
            load.awaitEnd();
            server.process().requireAlive();
            missing = unfinished.missing(wire);
            progress.say(String.format(Locale.ROOT, "%,d transactions completed, %.0f us of server CPU time each",
                    load.done(), server.process().cpuNanos() / 1e3 / Math.max(1, load.done())));
        }
        progress.say("server killed; restarting");
        try (HoldfastServer again = HoldfastServer.start(files, SERVER, options)) {
            FirstDecision first = FirstDecision.await(again);
            progress.say("restart: " + first);
            try (DtmWire wire = new DtmWire(again.address())) {
                return SoakVerdict.of(plan, samples, new SoakVerdict.After(load.done(), load.failed(), load.failures(),
                        missing, unfinished.missing(wire), first.totalMillis()));
            }
        }
    }

    private List<SoakSample> sample(SoakSampler sampler, DtmWire wire, Path csv) throws IOException {
        List<SoakSample> samples = new ArrayList<>();
        long beginNanos = System.nanoTime();
        try (BufferedWriter file = Files.newBufferedWriter(csv)) {
            file.write(SoakSample.CSV_HEADER + "\n");
            for (int look = 1; look <= plan.seconds() * 1_000L / plan.sampleMillis(); look++) {
                Callers.parkUntil(beginNanos + TimeUnit.MILLISECONDS.toNanos((long) look * plan.sampleMillis()));
                SoakSample sample = sampler.take(wire);
                samples.add(sample);
                file.write(sample.csv() + "\n");
                file.flush();
                progress.say(String.format(Locale.ROOT,
                        "%,.0f s: %,d done, %d failed, p99 %,.1f ms, log %,d MiB, store %,d MiB, heap %,d MiB, RSS %,d MiB",
                        sample.seconds(), sample.done(), sample.failed(), sample.p99Micros() / 1_000,
                        sample.logBytes() >> 20, sample.storeBytes() >> 20, sample.heapBytes() >> 20,
                        sample.residentBytes() >> 20));
            }
        }
        return samples;
    }
}

package io.holdfast.move;

import io.holdfast.migration.GidRules;
import io.holdfast.migration.MigrationException;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.settings.Step;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.gate.GateRules;
import io.holdfast.move.gate.Verdict;
import io.holdfast.move.report.Report;
import io.holdfast.move.report.Signature;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.rules.Share;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Says whether the old engine can be switched off, and writes the report. */
@Command(name = "finish", description = "Verifies that the old engine is idle, copies its outcomes and writes a signed migration report.", mixinStandardHelpOptions = true)
final class FinishCommand implements Callable<Integer> {

    private static final int CHECKS = 3;
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    record Blocked(List<String> missing) {}

    record Finished(String report, String signature) {}

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Mixin
    private final HandoverOptions handover = new HandoverOptions();

    @Option(names = "--key", paramLabel = "FILE", required = true, description = "Ed25519 signing key. Create one with: openssl genpkey -algorithm ed25519 -out FILE")
    private Path key = Path.of("");

    @Option(names = "--out", paramLabel = "FILE", defaultValue = "report.json", description = "Report file (default: ${DEFAULT-VALUE}). The signature is written to FILE.sig.")
    private Path out = Path.of("report.json");

    @Option(names = "--quiet", paramLabel = "TIME", defaultValue = "24h", description = "Required period without new transactions on the old engine (default: ${DEFAULT-VALUE}).")
    private String quiet = "24h";

    @Option(names = "--moved", paramLabel = "FLOW", description = "Confirms that a flow which bypassed the router has been migrated or retired. Repeatable.")
    private List<String> moved = List.of();

    private final List<String> missing = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        Duration silence = Duration.ofMillis(options.millis("--quiet", quiet));
        PrivateKey signer = Signature.key(key);
        requireWritable();
        try (Context context = options.open(Context::new)) {
            step(context);
            journal(context);
            Set<String> waiting = backlogs(context).stream().flatMap(backlog -> backlog.entries().stream())
                    .map(Backlog.Entry::gid).collect(Collectors.toSet());
            for (UpstreamSettings source : context.settings().sources()) {
                try {
                    requireIdle(context, source, silence);
                } catch (EngineException e) {
                    missing.add("cannot query " + context.settings().describe(source) + ": " + e.getMessage());
                } catch (MigrationException e) {
                    missing.add(String.valueOf(e.getMessage()));
                }
            }
            long idleSince = context.evidence().now() - silence.toMillis();
            History.Present checked = context.history().read();
            missing.addAll(Subscriptions.differences(context));
            if (missing.isEmpty()) {
                // The checks take minutes, in which anything can have begun.
                step(context);
                journal(context);
            }
            if (missing.isEmpty()) {
                // Unlike the gate, this tolerates no transaction that has been stuck throughout the checks.
                backlogs(context).stream().map(backlog -> backlog.filter(one -> waiting.contains(one.gid())))
                        .forEach(stuck -> require(stuck.entries().isEmpty(), stuck.text()));
            }
            List<String> handedOver = missing.isEmpty() ? handOver(context) : List.of();
            if (!missing.isEmpty()) {
                List<String> lines = new ArrayList<>(missing);
                lines.add("No report was written.");
                options.print(lines, new Blocked(missing));
                return MoveCommand.FOUND;
            }
            Changes.finish(context, checked, idleSince);
            byte[] report = Report.write(context.evidence(), context.settings().service())
                    .getBytes(StandardCharsets.UTF_8);
            Path signature = out.resolveSibling(out.getFileName() + ".sig");
            String sources = context.settings().sources().stream().map(UpstreamSettings::name)
                    .collect(Collectors.joining(", "));
            Files.write(out, report);
            Files.write(signature, Signature.of(report, signer));
            options.print(Stream.concat(handedOver.stream(), Stream.of(
                    "The migration from " + sources + " is complete. The report is in " + out
                            + ". To verify it:",
                    "  openssl pkeyutl -verify -pubin -inkey PUBLIC_KEY -rawin -in " + out
                            + " -sigfile " + signature,

                    "Remove the following, in this order:",
                    "  1. the controllers, the router library and holdfast route (point its clients at Holdfast first)",
                    "  2. the rules key in etcd, if used",
                    "  3. the tables holdfast_rules, holdfast_journal, holdfast_sums, holdfast_guard, holdfast_flows,",
                    "     and holdfast_gids, holdfast_gid_scans and holdfast_leases if the proxy has created them, and holdfast_takeovers after a takeover",
                    "  4. the data of " + sources + ", which you can already stop")).toList(),
                    new Finished(out.toString(), signature.toString()));
            return ExitCode.OK;
        }
    }

    private List<String> handOver(Context context) {
        List<DtmClient> targets = context.targets();
        List<String> lines = new ArrayList<>();
        for (UpstreamSettings source : context.settings().sources()) {
            try {
                if (!source.isReading()) {
                    lines.addAll(handover.handOver(GidRules.sourceName(context, source),
                            context.transactions(source), targets));
                }
            } catch (EngineException | MigrationException e) {
                missing.add(
                        "cannot copy the outcomes of " + context.settings().describe(source) + ": " + e.getMessage());
            }
        }
        // The copy can take long, and the rules, the journal and the topics can change meanwhile.
        step(context);
        journal(context);
        missing.addAll(Subscriptions.differences(context));
        return lines;
    }

    private List<Backlog> backlogs(Context context) {
        List<Backlog> backlogs = new ArrayList<>();
        for (UpstreamSettings target : context.settings().targets()) {
            try {
                backlogs.add(Backlog.read(context, target));
            } catch (EngineException e) {
                missing.add("cannot query " + context.settings().describe(target) + ": " + e.getMessage());
            }
        }
        return backlogs;
    }

    private void require(boolean isMet, String otherwise) {
        if (!isMet) {
            missing.add(otherwise);
        }
    }

    /** Says at once what would fail after minutes. */
    private void requireWritable() throws IOException {
        Path directory = out.toAbsolutePath().getParent();
        if (Files.isDirectory(out) || directory != null && !Files.isWritable(directory)) {
            throw new IOException("the report cannot be written to " + out + "; allowed: --out with a file in a"
                    + " writable directory");
        }
    }

    private void step(Context context) {
        Situation now = Situation.of(context);
        Step step = now.step();
        Settings settings = now.settings();
        if (step == null || step.kind() != Step.Kind.DRAIN) {
            missing.add((step == null ? "all traffic is on the old engine" : "the migration is at " + step)
                    + ", but finish requires the drain step: holdfast migrate"
                    + " advance" + (step != null && step.weight() == Share.ALL ? " drain" : ""));
            return;
        }
        settings.sources().forEach(source -> require(!Step.sendsTo(now.rules(), source.name()),
                "a rule still routes traffic to " + source.name() + ": holdfast migrate rules"));
        missing.addAll(now.outages().values());
        now.verdicts().stream().filter(verdict -> verdict.level().compareTo(Verdict.Level.BAD) >= 0)
                .forEach(verdict -> missing.add("a gate calls for a rollback: " + verdict.text()));
        now.verdicts().stream()
                .filter(verdict -> verdict.level() == Verdict.Level.WAIT && verdict.reportsIncompleteWork())
                .forEach(verdict -> missing.add(verdict.text()));
        long hold = settings.holdAt(step).toMillis();
        require(now.sinceMillis() >= hold, "drain has lasted for " + Text.time(now.sinceMillis()) + " of the required "
                + Text.time(hold));
        require(now.guard().isAlive(), "no controller is running, so requests are not being reconciled. Start one: "
                + "holdfast migrate guard");
        now.instances().stream().filter(one -> one.rules() < now.row().revision()).forEach(one -> missing
                .add("instance " + one.name() + " is using outdated rules"));
    }

    private void journal(Context context) {
        String name = context.settings().old().name();
        Map<String, Long> openByUpstream = context.evidence().openByUpstream();
        for (UpstreamSettings source : context.settings().sources()) {
            long open = openByUpstream.getOrDefault(source.name(), 0L);
            require(open == 0,
                    open + " requests on " + context.settings().describe(source) + " are still open in the journal");
            int taken = context.evidence().taken(source.name()).size();
            require(taken == 0,
                    taken + " requests have an incomplete takeover. Resume it: holdfast migrate takeover --do");
        }
        openByUpstream.forEach((upstream, open) -> require(context.settings().upstreams().contains(upstream),
                open + " requests are open on " + upstream + ", which the settings do not list. Add it to upstreams"));
        long mismatches = context.evidence().mismatches(name).all();
        require(mismatches == 0, GateRules.needReview(mismatches) + ": holdfast migrate status");
        // A monthly job is silent for long.
        List<Evidence.Flow> bypassing = context.evidence().flowsWithoutLibrary().stream()
                .filter(flow -> !moved.contains(flow.path())).toList();
        require(bypassing.isEmpty(), "these flows bypassed the router and ran on " + name + " during the migration: "
                + bypassing.stream().map(flow -> flow.path() + " (" + Text.time(flow.agoMillis()) + " ago)")
                        .collect(Collectors.joining(", "))
                + ". Confirm each migrated or retired flow with --moved FLOW");
    }

    /** Checks repeatedly that nothing is unfinished, and then that nothing has begun recently. */
    private void requireIdle(Context context, UpstreamSettings source, Duration silence)
            throws EngineException, InterruptedException {
        String engine = context.settings().describe(source);
        for (int i = 0; i < CHECKS; i++) {
            if (i > 0) {
                Thread.sleep(Math.min(CHECK_INTERVAL.toMillis(), silence.toMillis()));
            }
            int left = context.transactions(source).unfinished().size();
            if (left > 0) {
                missing.add(engine + " has " + left + " unfinished transactions: holdfast migrate takeover");
                return;
            }
        }
        Set<String> flows = new LastBegun(context.transactions(source)).flowsWithin(silence);
        if (!flows.isEmpty()) {
            missing.add("these flows started transactions on " + engine + " in the last " + quiet + ": "
                    + String.join("; ", flows));
        }
    }
}

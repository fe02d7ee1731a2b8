package io.holdfast.move;

import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.Tables;
import io.holdfast.migration.dtm.GidExpiry;
import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.migration.settings.Keys;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.settings.Step;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.migration.topics.Topics;
import io.holdfast.migration.web.EngineConnections;
import io.holdfast.move.plan.FlowFindings;
import io.holdfast.move.plan.Services;
import io.holdfast.move.plan.Survey;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmSubscriber;
import io.holdfast.router.journal.JournalException;
import io.holdfast.router.rules.Rule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Says what is missing for a move. */
@Command(name = "plan", description = "Checks the prerequisites, finds transactions that Holdfast would reject and warns about slow steps. Read-only.", mixinStandardHelpOptions = true)
final class PlanCommand implements Callable<Integer> {

    private static final double MINUTES_A_DAY = 24 * 60;

    record Plan(List<String> missing, List<String> lines) {}

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Option(names = "--since", paramLabel = "TIME", description = "Skips finished transactions older than this, for example 7d (default: checks all).")
    private @Nullable String since;

    private final List<String> lines = new ArrayList<>();
    private final List<String> missing = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        long ageMillis = since == null ? Long.MAX_VALUE : options.millis("--since", since);
        try (Context context = options.openWithoutTables(Context::new)) {
            tables(context);
            settings(context.settings());
            engines(context, ageMillis);
            if (missing.isEmpty()) {
                lines.add("All checks passed. Next: deploy the router library or the proxy (holdfast route),"
                        + " start the controller (holdfast migrate guard), then run holdfast migrate advance");
            }
            options.print(lines, new Plan(missing, lines));
            return missing.isEmpty() ? ExitCode.OK : MoveCommand.FOUND;
        }
    }

    private void miss(String what) {
        missing.add(what);
        lines.add("missing: " + what);
    }

    private void tables(Context context) {
        String journal = context.settings().shownJournal();
        List<String> sql = new Tables(context.database()).missing();
        if (!sql.isEmpty()) {
            miss("journal tables. Run these statements in " + journal + ":");
            lines.addAll(sql);
            return;
        }
        lines.add("ok: the journal is in " + journal);
        for (String query : context.settings().gates().sql()) {
            try {
                if (context.evidence().hasRow(query)) {
                    miss("a gates.sql query without results. This one already returns a row and would trigger a rollback: "
                            + query);
                }
            } catch (JournalException e) {
                miss("a valid query in gates.sql: " + query + " (" + e.getMessage() + ")");
            }
        }
        context.etcd().status().ifPresent(etcd -> {
            if (etcd.needsAttention()) {
                miss("usable rules in etcd (" + etcd.text() + ")");
            } else {
                lines.add("ok: " + etcd.text());
            }
        });
        rules(context);
        speed(context);
    }

    /** Steps that take longer than a day at the present traffic. */
    private void speed(Context context) {
        long window = context.settings().gates().window().toMillis();
        long requests = context.evidence().count(context.settings().old().name(), context.evidence().now() - window,
                Integer.MAX_VALUE);
        if (requests == 0) {
            lines.add("note: the router received no requests in the last " + Text.time(window)
                    + ", so step durations cannot be estimated");
            return;
        }
        double aMinute = requests * 60_000.0 / window;
        for (Step step : context.settings().steps()) {
            double minutes = context.settings().gates().least() * 10_000.0 / (aMinute * Math.max(1, step.weight()));
            if (step.weight() > 0 && minutes > MINUTES_A_DAY) {
                lines.add("note: step " + step + " needs about " + Math.round(minutes / MINUTES_A_DAY)
                        + " days to collect " + context.settings().gates().least()
                        + " requests. Lower gates.least or remove the step");
            }
        }
    }

    private void settings(Settings settings) {
        settings.gates().ask().stream().filter(url -> !Situation.isFine(url))
                .forEach(url -> miss("status 200 from " + url + " in gates.ask, which would trigger a rollback"));
        if (settings.old().engines().stream().anyMatch(settings.fresh().engines()::contains)) {
            lines.add("note: old.engine and new.engine are the same server");
        }
        settings.steps().stream()
                .filter(step -> settings.hold().keySet().stream().allMatch(from -> Step.parse(from).isAfter(step)))
                .forEach(step -> lines
                        .add("note: hold does not cover step " + step + ", which therefore has no hold time"));
    }

    private void rules(Context context) {
        History.Present present = context.history().read();
        if (!present.problem().isEmpty()) {
            miss("valid rules. Revision " + present.newest().revision() + " is ignored: " + present.problem());
        }
        List<Rule> rules = context.history().beforeTheWayBack().rules();
        Keys keys = context.settings().keys();
        if (keys.merchant().isEmpty() && rules.stream().anyMatch(rule -> !rule.merchants().isEmpty())) {
            missingKey(context, "merchant");
        }
        if (keys.domain().isEmpty() && rules.stream().anyMatch(rule -> !rule.domains().isEmpty())) {
            missingKey(context, "domain");
        }
    }

    /** Callers of the library and of the routing API supply the keys themselves. */
    private void missingKey(Context context, String key) {
        if (!context.evidence().hasOnlyLibraryRequests()) {
            miss("keys." + key + " in the settings, such as {header: NAME}. Without it, " + key
                    + " rules do not apply to dtm clients");
        }
    }

    private void engines(Context context, long ageMillis) throws InterruptedException {
        Settings settings = context.settings();
        Set<UpstreamSettings> reachable = new HashSet<>();
        for (EngineAccess access : context.engines()) {
            if (nodes(settings, access)) {
                reachable.add(access.settings());
            }
        }
        boolean usesGrpc = false;
        for (UpstreamSettings source : settings.sources().stream().filter(reachable::contains).toList()) {
            boolean isChecked = reachable.contains(settings.fresh()) && !source.isReading();
            Survey survey = new Survey(context.transactions(source), isChecked ? context.freshTransactions() : null,
                    source.flows(), settings.keys());
            try {
                survey.run(ageMillis);
                if (isChecked) {
                    topics(context, source);
                    if (!source.isReading()) {
                        GidExpiry.of(context.transactions(source))
                                .ifPresent(expiry -> lines.add("note: " + expiry.text()));
                    }
                    services(context, source, survey.services());
                }
            } catch (EngineException e) {
                miss("a complete check of " + settings.describe(source) + ": " + e.getMessage());
            }
            report(settings, source, survey);
            usesGrpc |= survey.usesGrpc();
        }
        if (!settings.old().isReading()) {
            for (UpstreamSettings upstream : settings.all().stream().filter(reachable::contains).toList()) {
                grpc(context, upstream, usesGrpc);
            }
        }
    }

    private void grpc(Context context, UpstreamSettings upstream, boolean isUsed) {
        try (EngineConnections connections = new EngineConnections(context.access(upstream))) {
            if (upstream.isReading() || connections.servesGrpc()) {
                return;
            }
        }
        String what = "gRPC access to " + context.settings().describe(upstream);
        if (!upstream.grpc().isEmpty()) {
            miss(what + " at " + String.join(", ", upstream.grpc()));
        } else if (isUsed) {
            miss(what + ". Set grpc: HOST:PORT in its settings");
        } else {
            lines.add("note: the proxy has no " + what + ". If clients use gRPC, set grpc: HOST:PORT in its settings");
        }
    }

    /** Checks every node, and returns whether the engine is available. */
    private boolean nodes(Settings settings, EngineAccess access) {
        String name = settings.describe(access.settings());
        boolean isAvailable = false;
        for (EngineAccess node : access.nodes()) {
            Optional<String> outage = Outages.of(node);
            outage.ifPresentOrElse(reason -> miss("access to " + name + ": " + reason),
                    () -> lines.add("ok: " + name + " is reachable at " + node.settings().engine()));
            isAvailable |= outage.isEmpty();
        }
        return isAvailable;
    }

    private void topics(Context context, UpstreamSettings source) throws EngineException {
        List<String> unloadable = context.transactions(source).unloadableTopics();
        if (!unloadable.isEmpty()) {
            lines.add("note: do not restart " + source.name() + " before drain. It no longer loads the topics "
                    + unloadable
                    + " from Redis, so it would lose them. Subscriptions cannot change until finish");
        }
        for (Topics.Difference topic : new Topics(context.transactions(source), context.freshTransactions())
                .differences()) {
            if (Subscriptions.isCopyable(context, topic)) {
                lines.add("note: " + topic.text() + ". The next advance copies the subscriptions");
            } else {
                miss("equal subscribers of " + topic.text());
            }
            new MigrationApi(context.freshTransactions())
                    .rejectedAddresses(topic.missing().stream().map(DtmSubscriber::url).toList())
                    .values()
                    .forEach(reason -> miss("support for a subscriber of topic " + topic.topic() + ": " + reason));
        }
    }

    private void services(Context context, UpstreamSettings source, Services services) throws EngineException {
        context.transactions(source).topics().values().stream().flatMap(List::stream).map(DtmSubscriber::url)
                .forEach(services::add);
        services.unresolved(context.access(context.settings().fresh()).http())
                .forEach((service, reason) -> miss("an instance of " + service + " for Holdfast: " + reason
                        + ". Start the service, or correct discovery.target on the servers (for Nacos, also its namespaceId)"));
    }

    private void report(String flow, FlowFindings findings) {
        FlowFindings.Unfinished oldest = findings.oldest();
        if (oldest != null) {
            lines.add("note: " + flow + " has " + Text.transactions(findings.unfinished()) + " unfinished. The oldest, "
                    + oldest.gid() + ", is " + oldest.status() + " after " + Text.time(oldest.ageMillis())
                    + ". A stuck transaction blocks finish: repair its participant, or run holdfast migrate takeover");
        }
        findings.missingKeys().forEach(key -> lines.add("note: " + flow + " does not supply keys." + key
                + " in its first request, so "
                + (key.equals("key") ? "the proxy routes it by gid" : key + " rules do not apply to it")
                + ". Add a source that it has, such as {header: NAME} or {gid: REGEX}"));
    }

    private void report(Settings settings, UpstreamSettings source, Survey survey) {
        lines.add("Checked " + Text.transactions(survey.flows().stream().mapToLong(Survey.Group::count).sum()) + " of "
                + settings.describe(source) + ".");
        survey.flows().forEach(flow -> lines.add("    " + flow.count() + " x " + flow.text()));

        survey.rejections().forEach(group -> miss(
                "support for " + Text.transactions(group.count()) + (group.count() == 1 ? ", " : ", such as ")
                        + group.gid() + ": " + group.text()));
        survey.findings().forEach(this::report);
        String key = source.equals(settings.old()) ? "old.flows" : "flows of " + source.name();
        if (source.flows().isEmpty()) {
            lines.add("note: " + key
                    + " is empty, so callers that bypass the router are not detected. List the first step of each flow");
        }
        survey.unmatchedFlows()
                .forEach(flow -> lines.add("note: " + flow + " in " + key + " matches none of these transactions"));
    }
}

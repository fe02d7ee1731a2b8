package io.holdfast.move;

import io.holdfast.api.Mode;
import io.holdfast.config.ConfigException;
import io.holdfast.migration.MigrationException;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.migration.settings.TimeText;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.migration.topics.Topics;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmStore;
import io.holdfast.router.internal.dtm.DtmTransaction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Migrates from an idle dtm in one step, without a journal. */
@Command(name = "switch", description = "Copies the topics and outcomes of an idle dtm, so that its clients can switch to Holdfast without the proxy.", mixinStandardHelpOptions = true)
final class SwitchCommand implements Callable<Integer> {

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before it runs anything
    private CommandSpec spec;

    @Option(names = "--from", paramLabel = "URL", required = true, description = "HTTP address of dtm.")
    private String from = "";

    @Option(names = "--to", paramLabel = "URL", required = true, description = "Address of Holdfast. The token is read from HOLDFAST_TOKEN.")
    private String to = "";

    @Option(names = "--ca", paramLabel = "FILE", description = "Additional certificate authorities, in PEM format.")
    private @Nullable Path ca;

    @Option(names = "--quiet", paramLabel = "TIME", defaultValue = "2m", description = "Required period without new transactions on dtm (default: ${DEFAULT-VALUE}).")
    private String quiet = "2m";

    @Mixin
    private final HandoverOptions handover = new HandoverOptions();

    @Override
    public Integer call() {
        DtmClient source = client("--from", from, "");
        DtmClient target = client("--to", to, "HOLDFAST_TOKEN");
        if (source.url().equals(target.url())) {
            throw new ParameterException(spec.commandLine(),
                    "--from and --to are equal; allowed: dtm for --from, and Holdfast for --to");
        }
        try {
            requireIdle(source);
            if (!handover.hasGidExpiry() && source.store() == DtmStore.BOLT) {
                throw new MigrationException(
                        "dtm on BoltDB forgets finished gids. Pass its DataExpire, by default --gid-expiry 7d, or --gid-expiry never if no client reuses a gid");
            }

            print(handover.handOver(source.url(), source, List.of(target)));
            if (!copyTopics(source, target)) {
                return MoveCommand.FOUND;
            }
            requireIdle(source);
            print(List.of("Stop dtm, then point its clients at " + target.url() + "."));
            return ExitCode.OK;
        } catch (EngineException e) {
            throw new MigrationException("the switch is incomplete: " + e.getMessage());
        }
    }

    private void requireIdle(DtmClient source) throws EngineException {
        Set<String> flows = new LastBegun(source).flowsWithin(quietPeriod());
        if (!flows.isEmpty()) {
            throw new MigrationException(
                    "these flows began transactions on dtm in the last " + quiet + ": " + String.join("; ", flows)
                            + ". Stop its callers, wait, and run the command again");
        }
        List<DtmTransaction> unfinished = source.unfinished();
        if (!unfinished.isEmpty()) {
            throw new MigrationException("dtm has not finished " + Text.transactions(unfinished.size()) + ", such as "
                    + unfinished.getFirst().gid()
                    + ". Let them finish, and run the command again");
        }
    }

    private Duration quietPeriod() {
        try {
            return TimeText.parse(quiet, Duration.ZERO);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--quiet: " + e.getMessage());
        }
    }

    /** Returns whether Holdfast has the topics that the clients need. */
    private boolean copyTopics(DtmClient source, DtmClient target) throws EngineException {
        Topics topics = new Topics(source, target);
        Topics.Copied copied = topics.copy(Topics.Ledger.inMemory());
        print(copied.changes());
        List<Topics.Difference> differences = new ArrayList<>(topics.differences());
        if (differences.stream().anyMatch(topic -> !topic.existsOnTarget())) {
            print(copied.problems());
            return false;
        }
        differences.addAll(Topics.onlyOn(target, List.of(source)));
        print(differences.stream().map(Topics.Difference::text).toList());
        if (differences.isEmpty() || handover.acceptsConflicts()) {
            return true;
        }
        print(List.of(
                "If no other platform publishes to them, delete these topics on Holdfast (DELETE /api/dtmsvr/topic/NAME) and run the command again."
                        + " To keep Holdfast's, pass --accept-conflicts."));
        return false;
    }

    private DtmClient client(String option, String address, String tokenEnv) {
        if (address.contains("@")) {
            throw new ParameterException(spec.commandLine(),
                    option + " contains credentials; allowed: an address such as http://10.0.0.7:36789");
        }
        try {
            UpstreamSettings engine = new UpstreamSettings(option, UpstreamSettings.Kind.DTM, Mode.SAGA,
                    List.of(UpstreamSettings.baseUrl(address)), List.of(), ca, tokenEnv, List.of(), 0);
            return new DtmClient(new EngineAccess(engine, System::getenv).http());
        } catch (IllegalArgumentException | ConfigException e) {
            throw new ParameterException(spec.commandLine(), option + ": " + e.getMessage());
        }
    }

    private void print(List<String> lines) {
        lines.forEach(line -> spec.commandLine().getOut().println(MigrationOptions.clean(line)));
        spec.commandLine().getOut().flush();
    }
}

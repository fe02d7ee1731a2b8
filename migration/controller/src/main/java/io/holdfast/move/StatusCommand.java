package io.holdfast.move;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.migration.MigrationOptions;
import io.holdfast.move.data.OpenRow;
import io.holdfast.move.etcd.EtcdStatus;
import io.holdfast.router.rules.Choice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows where a move stands. */
@Command(name = "status", description = "Shows the traffic on both engines, failing gates and the next step. Read-only.", mixinStandardHelpOptions = true)
final class StatusCommand implements Callable<Integer> {

    private static final int PROBLEMS = 50;

    record Status(@JsonUnwrapped StatusDocument migration,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable EtcdStatus etcd,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean finished,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> topics,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) String closedGates,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> incompleteTakeovers) {}

    record Route(String key, String upstream, String why) {}

    @Mixin
    private final MigrationOptions options = new MigrationOptions();

    @Option(names = "--key", paramLabel = "USER", description = "Shows which engine this routing key selects, and by which rule.")
    private @Nullable String key;

    @Option(names = "--merchant", paramLabel = "ID", description = "With --key: the merchant of the request.")
    private @Nullable String merchant;

    @Option(names = "--domain", paramLabel = "NAME", description = "With --key: the domain of the request.")
    private @Nullable String domain;

    @Override
    public Integer call() {
        if (key == null && (merchant != null || domain != null)) {
            throw options.usage("--merchant and --domain require --key");
        }
        try (Context context = options.open(Context::new)) {
            String user = key;
            if (user != null) {
                return where(context, user);
            }
            show(context);
            return ExitCode.OK;
        }
    }

    private void show(Context context) {
        Situation now = Situation.of(context);
        List<OpenRow> problems = context.evidence().problems(PROBLEMS);
        Optional<EtcdStatus> etcd = context.etcd().status();
        boolean isFinished = context.isFinished();
        List<String> topics = now.row().revision() > 0 && now.outages().isEmpty()
                ? Subscriptions.differences(context)
                : List.of();
        List<String> lines = new ArrayList<>(StatusText.lines(now, problems, isFinished));
        topics.forEach(topic -> lines.add("  ! " + topic));
        Optional<String> closedGates = new ClosedGates(context).current();
        closedGates.ifPresent(report -> lines.add("  ! " + report));
        List<String> taken = context.settings().upstreams().stream()
                .flatMap(upstream -> context.evidence().taken(upstream).stream()).toList();
        if (!taken.isEmpty()) {
            lines.add("  ! the takeover of " + Text.transactions(taken.size()) + " is incomplete: "
                    + String.join(", ", taken.subList(0, Math.min(taken.size(), PROBLEMS)))
                    + ". Unless it is in progress, resume it: holdfast migrate takeover --do");
        }
        etcd.map(EtcdStatus::line).ifPresent(lines::add);
        options.print(lines, new Status(StatusDocument.of(now, problems), etcd.orElse(null), isFinished, topics,
                closedGates.orElse(""), taken));
    }

    private int where(Context context, String user) {
        Choice choice = context.history().read().rules().choose(context.settings().service(), user, merchant, domain);
        String upstream = choice.upstream() == null ? context.settings().old().name() : choice.upstream();
        options.print(List.of(user + " is routed to " + upstream + ": " + choice.why()),
                new Route(user, upstream, choice.why()));
        return ExitCode.OK;
    }
}

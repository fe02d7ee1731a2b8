package io.holdfast.cli.doctor;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.HealthReport;
import io.holdfast.admin.health.HealthReporter;
import io.holdfast.admin.health.NodeChecks;
import io.holdfast.admin.health.Risk;
import io.holdfast.admin.health.Thresholds;
import io.holdfast.api.internal.Durations;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of {@code doctor} that shape the health report. */
final class ReportOptions {

    @Option(names = "--move", paramLabel = "FILE", description = "Migration settings file. Also checks the migration's journal for mismatches.")
    private @Nullable Path move;

    @Option(names = "--ignore", paramLabel = "RISK[=SUBJECT]", converter = IgnoredFindings.Selector.class, description = "Excludes a risk (R16) or its findings for one subject (R6=mail). Repeatable.")
    private List<String> ignored = new ArrayList<>();

    @Option(names = "--unused-for", paramLabel = "TIME", converter = Threshold.class, description = "Time after which an unused token is a finding (default: 7d).")
    private Duration unused = Thresholds.DEFAULT.unused();

    @Option(names = "--rejecting-for", paramLabel = "TIME", converter = Threshold.class, description = "Time after which continuous rejections are a finding (default: 10m).")
    private Duration rejecting = Thresholds.DEFAULT.rejecting();

    @Option(names = "--locked-for", paramLabel = "TIME", converter = Threshold.class, description = "Age at which a transaction with row locks is a finding (default: 5m).")
    private Duration locked = Thresholds.DEFAULT.locked();

    static final class Threshold implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            try {
                return Durations.parse("time", text, Duration.ofSeconds(1), Duration.ofSeconds(Thresholds.MAX_SECONDS));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /**
     * Fetches the server's report and adds the checks that run here. An unavailable server gives an incomplete report.
     *
     * @param local results that replace those of the server
     */
    HealthReport collect(ServerClient client, List<CheckResult> local, PrintWriter err)
            throws InterruptedException {
        HealthReport report = fetch(client).with(local);
        if (move != null) {
            report = report.with(List.of(MigrationCheck.run(move, err)));
        }
        return report.with(report.checks().stream().map(new IgnoredFindings(ignored)::apply).toList());
    }

    private HealthReport fetch(ServerClient client) throws InterruptedException {
        Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        try {
            return HealthReport.fromJson(client.get(new Query(HealthReporter.PATH)
                    .with("unusedSeconds", unused.toSeconds()).with("rejectingSeconds", rejecting.toSeconds())
                    .with("lockedSeconds", locked.toSeconds())), now);
        } catch (ClientException e) {
            String why = String.valueOf(e.getMessage());
            return HealthReport.unavailable(now, why)
                    .with(e.isNoAnswer() ? List.of() : nodesWithoutLeader(client, why));
        }
    }

    /** The report needs a leader, but any node can say which members are down. */
    private static List<CheckResult> nodesWithoutLeader(ServerClient client, String why) throws InterruptedException {
        try {
            CheckResult.Builder result = CheckResult.of(Risk.NODES).incomplete(why);
            NodeChecks.availability(client.get("/api/v1/nodes"), result);
            return List.of(result.build());
        } catch (ClientException e) {
            return List.of();
        }
    }
}

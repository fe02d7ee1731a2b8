package io.holdfast.cli.doctor;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.HealthReport;
import io.holdfast.cli.client.BaseCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import io.holdfast.cli.reconcile.FenceOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** Prints the health report, or checks a settings document. Changes nothing. */
@Command(name = "doctor", description = {"Reports operational risks and how to fix them. Read-only.",
        "Exits with 1 if there is a finding or a check is incomplete. Recommendations do not count."})
public final class DoctorCommand extends BaseCommand {

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Mixin
    private ReportOptions options = new ReportOptions();

    @Mixin
    private FenceOptions fences = new FenceOptions();

    @Mixin
    private ReportFiles files = new ReportFiles();

    @Option(names = "--settings", paramLabel = "FILE", description = "Checks this settings document instead, and compares it with the running nodes.")
    private @Nullable Path settings;

    @Option(names = "--offline", description = "With --settings: checks only the document, without contacting a server.")
    private boolean offline;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    @Override
    public Integer call() throws ClientException, InterruptedException {
        return (settings == null ? checkHealth() : checkSettings(settings)) ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private boolean checkHealth() throws ClientException, InterruptedException {
        if (offline) {
            throw usage("--offline requires --settings FILE");
        }
        try (ServerClient client = server.open()) {
            HealthReport report = options.collect(client, fences.check(client), err());
            HealthReport shown = report.withServerOptions(server.again());
            print(shown.toJson(), ReportText.lines(shown));
            return files.write(report, client, err())
                    && report.count(CheckResult.Status.FOUND) + report.count(CheckResult.Status.INCOMPLETE) == 0;
        }
    }

    private boolean checkSettings(Path file) throws ClientException, InterruptedException {
        ParseResult parsed = commandLine().getParseResult();
        for (String mixin : List.of("options", "fences", "files")) {
            for (OptionSpec option : Objects.requireNonNull(parsed.commandSpec().mixins().get(mixin)).options()) {
                if (parsed.hasMatchedOption(option)) {
                    throw usage(option.longestName() + " cannot be combined with --settings");
                }
            }
        }
        SettingsReport report = new SettingsCheck(server, file).run(offline, parsed.hasMatchedOption("--server"));
        print(report.json(), report.lines());
        return !report.hasFindings();
    }

    private void print(JsonNode report, List<String> lines) {
        out().println(json ? Json.line(report) : String.join("\n", lines));
    }
}

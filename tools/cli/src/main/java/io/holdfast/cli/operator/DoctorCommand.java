package io.holdfast.cli.operator;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.HealthReport;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import io.holdfast.cli.doctor.ReportFiles;
import io.holdfast.cli.doctor.ReportOptions;
import io.holdfast.cli.doctor.ReportText;
import io.holdfast.cli.reconcile.FenceOptions;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Prints the health report, or checks a settings document. Changes nothing. */
@Command(name = "doctor", mixinStandardHelpOptions = true, description = {
        "Reports operational risks and how to fix them. Read-only.",
        "Exits with 1 if there is a finding or a check is incomplete. Recommendations do not count."})
public final class DoctorCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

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
        CommandLine commandLine = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
        if (settings != null) {
            return checkSettings(commandLine, settings);
        }
        if (offline) {
            throw new ParameterException(commandLine, "--offline requires --settings FILE");
        }
        try (ServerClient client = server.open()) {
            HealthReport report = options.collect(client, fences.check(client), commandLine.getErr());
            print(report.withServerOptions(server.again()), commandLine.getOut());
            boolean isWritten = files.write(report, client, commandLine.getErr());
            return isWritten
                    && report.count(CheckResult.Status.FOUND) + report.count(CheckResult.Status.INCOMPLETE) == 0
                            ? 0
                            : 1;
        }
    }

    private void print(HealthReport report, PrintWriter out) {
        if (json) {
            out.println(Words.json(report.toJson()));
        } else {
            ReportText.lines(report).forEach(out::println);
        }
        out.flush();
    }

    private int checkSettings(CommandLine commandLine, Path file) throws ClientException, InterruptedException {
        var parsed = commandLine.getParseResult();
        Optional<OptionSpec> ofReport = commandLine.getCommandSpec().mixins().values().stream()
                .filter(mixin -> !(mixin.userObject() instanceof ServerOptions))
                .flatMap(mixin -> mixin.options().stream())
                .filter(parsed::hasMatchedOption).findFirst();
        if (ofReport.isPresent()) {
            throw new ParameterException(commandLine,
                    ofReport.get().longestName() + " cannot be combined with --settings");
        }
        SettingsReport report = new SettingsCheck(server, file).run(offline, parsed.hasMatchedOption("--server"));
        report.print(commandLine.getOut(), json);
        return report.hasFindings() ? 1 : 0;
    }
}

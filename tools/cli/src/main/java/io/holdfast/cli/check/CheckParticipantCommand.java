package io.holdfast.cli.check;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.NameResolver;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.check.Invariant;
import io.holdfast.check.NotCheckableException;
import io.holdfast.check.ParticipantCheck;
import io.holdfast.check.Report;
import io.holdfast.cli.client.BaseCommand;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Payload;
import io.holdfast.delivery.participant.HttpParticipants;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.runtime.process.ShellText;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Option;

/** {@code holdfast check-participant}. */
@Command(name = "check-participant", exitCodeListHeading = "%nExit codes:%n", exitCodeList = {
        "0:the participant follows every rule", "1:the participant violates a rule",
        "2:invalid usage, or the participant cannot be checked in its current state"}, description = {
                "Tests a participant with reordered, duplicate, late, lost and concurrent calls, and reports rule violations.",
                "The calls reserve and consume real resources. Use a test instance that has no other traffic."})
public final class CheckParticipantCommand extends BaseCommand {

    @Option(names = "--url", paramLabel = "URL", required = true, description = "Participant URL (http, https, grpc or grpcs). {op} is replaced with try, confirm, cancel,"
            + " action or compensate.")
    private String url = "";

    @Option(names = "--payload", paramLabel = "TEXT", description = "Request body of every call, sent unchanged.")
    private String payload = "";

    @Option(names = "--base64", description = "Decodes --payload and --rejected from Base64, for gRPC messages.")
    private boolean isBase64;

    @Option(names = "--watch", paramLabel = "URL", required = true, description = "URL that returns the participant's amounts as JSON, for example {\"free\": 5, \"held\": 0}.")
    private String watch = "";

    @Option(names = "--invariant", paramLabel = "EXPRESSION", description = "Condition that the amounts must always satisfy, for example 'free + held + sold = 5'.")
    private @Nullable String invariant;

    @Option(names = "--mode", paramLabel = "MODE", defaultValue = "tcc", description = "tcc (try, confirm, cancel) or saga (action, compensate); default: ${DEFAULT-VALUE}.")
    private Mode mode = Mode.TCC;

    @Option(names = "--rejected", paramLabel = "TEXT", description = "Payload that the participant must reject. Use it if a hundred calls with --payload do not"
            + " exhaust the resource.")
    private @Nullable String rejected;

    @Option(names = "--restart", paramLabel = "COMMAND", description = "Shell command that kills the participant and restarts it in the background.")
    private @Nullable String restart;

    @Option(names = "--json", paramLabel = "FILE", description = "Writes a JSON report to this file.")
    private @Nullable Path json;

    @Option(names = "--allow", paramLabel = "HOST-OR-CIDR", split = ",", description = "Hosts and networks that may be called (default: loopback).")
    private List<String> allow = AllowList.LOOPBACK;

    @Option(names = "--header", paramLabel = "NAME:VALUE", description = "Header to send with every call and --watch request, for example 'authorization: Bearer TOKEN'. Repeatable.")
    private List<String> headers = List.of();

    /** One line, and the exit code of wrong usage: no rule has been judged. */
    private static final class NotChecked extends Exception implements IExitCodeGenerator {
        private static final long serialVersionUID = 1L;

        NotChecked(String message, Throwable cause) {
            super(message, cause);
        }

        @Override
        public int getExitCode() {
            return ExitCode.USAGE;
        }
    }

    @Override
    public Integer call() throws NotChecked, IOException, InterruptedException {
        Invariant always;
        AllowList allowed;
        List<Header> sent;
        Payload accepted;
        @Nullable
        Payload refused;
        try {
            accepted = body("--payload", payload);
            refused = rejected == null ? null : body("--rejected", rejected);
            always = invariant == null ? null : Invariant.parse(invariant);
            allowed = AllowList.parse(allow);
            sent = Bounds.headers(headers.stream().map(CheckParticipantCommand::header).toList());
        } catch (IllegalArgumentException | ApiProblem e) {
            throw usage(e.getMessage());
        }
        try (AddressGuard guard = new AddressGuard(allowed, NameResolver.SYSTEM)) {
            try {
                Targets targets = new Targets(allowed, guard);
                targets.require("--url", HttpSubject.address(url, Operation.CONFIRM));
                targets.require("--watch", watch);
                if (!watch.toLowerCase(Locale.ROOT).startsWith("http")) {
                    throw new IllegalArgumentException("--watch: expected an http or https URL, got " + watch);
                }
            } catch (IllegalArgumentException e) {
                throw usage(e.getMessage());
            }
            try (HttpParticipants participants = new HttpParticipants(guard, new SimpleMeterRegistry())) {
                HttpSubject subject = new HttpSubject(nameIn(url), url, mode, accepted, refused, sent, participants,
                        new WatchedAmounts(URI.create(watch).toURL(), sent),
                        restart == null ? null : new RestartCommand(restart));
                return end(new ParticipantCheck(subject, mode, always).run());
            } catch (NotCheckableException e) {
                throw new NotChecked(String.valueOf(e.getMessage()), e);
            }
        }
    }

    private int end(Report report) throws IOException {
        if (json != null) {
            Files.writeString(json, JsonReport.of(report).toPrettyString() + "\n");
        }
        report.toString().lines().forEach(line -> out().println(ShellText.oneLine(line)));
        return report.isKept() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private static Header header(String text) {
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("--header: expected NAME: VALUE, for example 'x-shop: 7'");
        }
        return new Header(text.substring(0, colon).strip(), text.substring(colon + 1).strip());
    }

    private Payload body(String option, String text) {
        try {
            return Payload.of(isBase64 ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(option + ": the value must be valid Base64 when --base64 is set", e);
        }
    }

    /** The last part of the path that is no operation, or the host. */
    private static String nameIn(String url) {
        URI address = URI.create(HttpSubject.address(url, Operation.TRY));
        List<String> parts = Arrays.stream(url.replaceFirst("[?#].*", "").split("/"))
                .skip(3).filter(part -> !part.isEmpty() && !part.contains("{op}")).collect(Collectors.toList());
        return parts.isEmpty() ? address.getAuthority() : parts.getLast();
    }
}

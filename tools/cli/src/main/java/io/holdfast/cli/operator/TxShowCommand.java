package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.ServerOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast tx show}: one transaction on one screen. */
@Command(name = "show", description = {
        "Shows a transaction's state and branches, why it is stuck, what happens without intervention,"
                + " and suggested commands.",
        "The output is suitable for attaching to a ticket."}, mixinStandardHelpOptions = true)
final class TxShowCommand implements Callable<Integer> {

    private static final int OK = 0;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private ServerOptions server = new ServerOptions();

    @Parameters(arity = "0..1", paramLabel = "GID", description = "The gid or business key of the transaction.")
    private @Nullable String gid;

    @Option(names = "--business-key", paramLabel = "KEY", description = "Looks up the transaction by business key, such as an order number.")
    private @Nullable String businessKey;

    @Option(names = "--text", paramLabel = "FILE", description = "Writes the output to a new file, for a ticket. An existing file is not overwritten.")
    private @Nullable Path text;

    @Option(names = "--json", description = "Prints all details as JSON.")
    private boolean json;

    @Override
    public Integer call() throws ClientException, InterruptedException {
        CommandLine commandLine = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine();
        String id = gid;
        String key = businessKey;
        if ((id == null) == (key == null)) {
            throw new ParameterException(commandLine,
                    "Specify exactly one of GID and --business-key KEY");
        }
        PrintWriter out = commandLine.getOut();
        try (ServerClient client = server.open()) {
            JsonNode transaction = key == null
                    ? Cases.byGidOrKey(client, Objects.requireNonNull(id, "checked above"))
                    : Cases.byKey(client, key);
            if (id != null) {
                PrintWriter err = Objects.requireNonNull(spec).commandLine().getErr();
                Cases.ambiguity(client, id, transaction).ifPresent(text -> err.println(text + ". Showing the gid."));
                err.flush();
            }
            List<String> lines = json
                    ? List.of(Words.prettyJson(transaction))
                    : new CaseText(transaction, client.now(), Cases.alike(client, transaction), server.again(),
                            Children.of(client, transaction), Cases.isSuspended(client, transaction)).lines();
            Path file = text;
            if (file == null) {
                lines.forEach(out::println);
            } else {
                write(file, lines, "As of " + client.now().truncatedTo(ChronoUnit.SECONDS));
                out.println("written to " + file + ": " + Words.text(transaction, "stateText"));
            }
        }
        out.flush();
        return OK;
    }

    private void write(Path file, List<String> lines, String heading) throws ClientException {
        try {
            Files.writeString(file, (json ? "" : heading + "\n\n") + String.join("\n", lines) + "\n",
                    StandardOpenOption.CREATE_NEW);
        } catch (IOException e) {
            throw new ClientException(Files.exists(file)
                    ? file + " already exists; choose a different name"
                    : file + " cannot be written: " + e);
        }
    }
}

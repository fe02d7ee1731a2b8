package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "show", description = {
        "Shows a transaction's state and branches, why it is stuck, what happens without intervention, and suggested commands.",
        "The output is suitable for attaching to a ticket."})
final class TxShowCommand extends ClientCommand {

    @Parameters(arity = "0..1", paramLabel = "GID", description = "The gid or business key of the transaction.")
    private @Nullable String gid;

    @Option(names = "--business-key", paramLabel = "KEY", description = "Looks up the transaction by business key, such as an order number.")
    private @Nullable String businessKey;

    @Option(names = "--text", paramLabel = "FILE", description = "Writes the output to a new file, for a ticket. An existing file is not overwritten.")
    private @Nullable Path file;

    @Option(names = "--json", description = "Prints JSON.")
    private boolean json;

    @Override
    protected int run(ServerClient client) throws ClientException, InterruptedException {
        JsonNode transaction = find(client);
        String text = json
                ? Json.indented(transaction)
                : String.join("\n", new TransactionText(client, transaction, server.again()).lines());
        if (file == null) {
            out().println(text);
        } else {
            write(file, json ? text : "As of " + client.now().truncatedTo(ChronoUnit.SECONDS) + "\n\n" + text);
            out().println("written to " + file + ": " + Fields.text(transaction, "stateText"));
        }
        return ExitCode.OK;
    }

    private JsonNode find(ServerClient client) throws ClientException, InterruptedException {
        if (gid == null && businessKey != null) {
            return TransactionApi.byKey(client, businessKey);
        }
        if (gid == null || businessKey != null) {
            throw usage("Specify exactly one of GID and --business-key KEY");
        }
        JsonNode transaction = TransactionApi.byGidOrKey(client, gid);
        TransactionApi.ambiguity(client, gid, transaction)
                .ifPresent(text -> err().println(text + ". Showing the gid."));
        return transaction;
    }

    private static void write(Path file, String text) throws ClientException {
        try {
            Files.writeString(file, text + "\n", StandardOpenOption.CREATE_NEW);
        } catch (IOException e) {
            throw new ClientException(Files.exists(file)
                    ? file + " already exists; choose a different name"
                    : file + " cannot be written: " + e);
        }
    }
}

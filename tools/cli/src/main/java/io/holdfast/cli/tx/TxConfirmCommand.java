package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.runtime.process.ShellText;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

@Command(name = "confirm", description = {"Confirms a TCC or XA transaction that is held after a restore.",
        "Its participants are called once you release it with tx resume."})
final class TxConfirmCommand extends ClientCommand {

    @Parameters(paramLabel = "GID", description = "The gid or business key of the transaction.")
    private String gid = "";

    @Override
    protected int run(ServerClient client) throws ClientException, InterruptedException {
        JsonNode transaction = TransactionApi.byGidOrKey(client, gid);
        if (!transaction.path("heldAfterRestore").asBoolean()) {
            throw new ClientException("the transaction is not held after a restore, so only its caller can confirm it");
        }
        client.post(TransactionApi.path(transaction, "/decision"), Json.object().put("decision", "confirm"));
        out().println("Confirmed. To call its participants, run: holdfast tx resume "
                + ShellText.argument(transaction.path("gid").asText()));
        return ExitCode.OK;
    }
}

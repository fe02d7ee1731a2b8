package io.holdfast.cli.tx;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.runtime.process.ShellText;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "signal", description = {"Sends a signal to the workflow of a Saga.",
        "It fails if the workflow will not receive it, for example after its timeout."})
final class TxSignalCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "GID", description = "The gid or business key of the Saga.")
    private String gid = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The name that the workflow waits for.")
    private String name = "";

    @Parameters(index = "2", arity = "0..1", paramLabel = "JSON", description = "The value. Enclose a string in double quotes.")
    private @Nullable String value;

    @Option(names = "--id", paramLabel = "ID", description = "A signal with the same name and id is ignored. Default: a new id.")
    private String id = UUID.randomUUID().toString();

    @Override
    protected int run(ServerClient client) throws ClientException, InterruptedException {
        ObjectNode signal = Json.object().put("name", name).put("id", id);
        if (value != null) {
            signal.set("payload", parse(value));
        }
        JsonNode reply = client.post(TransactionApi.path(TransactionApi.byGidOrKey(client, gid), "/signals"), signal);
        out().println((reply.path("changed").asBoolean() ? "Sent" : "Already sent") + " with the id "
                + ShellText.oneLine(id) + ".");
        return ExitCode.OK;
    }

    private static JsonNode parse(String json) throws ClientException {
        try {
            return JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                    DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES).build().readValue(json, JsonNode.class);
        } catch (JsonProcessingException e) {
            throw new ClientException("the value is not JSON: " + e.getOriginalMessage());
        }
    }
}

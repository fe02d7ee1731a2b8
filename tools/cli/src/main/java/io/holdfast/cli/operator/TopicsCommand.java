package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;

/** {@code holdfast topics}. */
@Command(name = "topics", description = "Lists topics and their subscribers.", mixinStandardHelpOptions = true)
public final class TopicsCommand extends ReportCommand {

    private static final String PATH = "/api/v1/topics";

    @Override
    JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        ObjectNode report = Json.object();
        ArrayNode topics = report.putArray("topics");
        String cursor = "";
        do {
            JsonNode page = client.get(cursor.isEmpty() ? PATH : PATH + "?cursor=" + ServerClient.encoded(cursor));
            page.path("topics").forEach(topics::add);
            cursor = page.path("nextCursor").asText("");
        } while (!cursor.isEmpty());
        return report;
    }

    @Override
    void print(JsonNode report, PrintWriter out) {
        Table table = new Table("TOPIC", "SUBSCRIBER", "REMARK");
        for (JsonNode topic : report.path("topics")) {
            if (topic.path("subscribers").isEmpty()) {
                table.row(cell(topic, "name"), Words.NOTHING, Words.NOTHING);
            }
            for (JsonNode subscriber : topic.path("subscribers")) {
                table.row(cell(topic, "name"), cell(subscriber, "url"), cell(subscriber, "remark"));
            }
        }
        table.lines().forEach(out::println);
    }
}

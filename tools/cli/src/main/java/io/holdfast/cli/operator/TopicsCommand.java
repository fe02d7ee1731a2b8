package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.Pages;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ReportCommand;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Table;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(name = "topics", description = "Lists topics and their subscribers.")
public final class TopicsCommand extends ReportCommand {

    private static final int PAGE_SIZE = 100;

    @Override
    protected JsonNode fetch(ServerClient client) throws ClientException, InterruptedException {
        ObjectNode report = Json.object();
        ArrayNode topics = report.putArray("topics");
        Pages pages = new Pages(client, new Query("/api/v1/topics"));
        while (!pages.isComplete()) {
            pages.next(PAGE_SIZE).path("topics").forEach(topics::add);
        }
        return report;
    }

    @Override
    protected void print(JsonNode report, Instant now, PrintWriter out) {
        List<JsonNode> rows = new ArrayList<>();
        for (JsonNode topic : report.path("topics")) {
            if (topic.path("subscribers").isEmpty()) {
                rows.add(topic);
            }
            for (JsonNode subscriber : topic.path("subscribers")) {
                rows.add(subscriber.<ObjectNode>deepCopy().set("name", topic.path("name")));
            }
        }
        new Table(rows).column("TOPIC", "name").column("SUBSCRIBER", "url").column("REMARK", "remark").print(out);
    }
}

package io.holdfast.tests.dtm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.holdfast.tests.process.DtmWire;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A row of {@code dtm-scenarios.yaml}, whose head explains the fields, over one protocol.
 *
 * @param topic        the branch whose step names a topic; empty for none
 * @param requests     what the client sends, each with the expected answer behind " = "
 * @param participants the answers to each call, by branch and operation; the last one is repeated
 * @param expected     what has to be seen, by field
 * @param difference   the line of docs/reference/dtm.md that allows dtm another result; empty if both do the same
 */
record DtmScenario(String name, String mode, String protocol, ObjectNode options, List<String> branches,
        boolean hasPayloads, boolean speaksJsonRpc, String topic, List<String> requests,
        Map<String, List<String>> participants,
        Map<String, String> expected, String difference) {

    private static final List<String> SEEN = List.of("send", "status", "reason", "rows", "calls");

    /** @param isDtm whether the server is a real dtm, for which the differences count */
    static List<DtmScenario> all(boolean isDtm) {
        try (InputStream in = DtmScenario.class.getResourceAsStream("dtm-scenarios.yaml")) {
            List<DtmScenario> all = new ArrayList<>();
            new YAMLMapper().readTree(Objects.requireNonNull(in)).fields().forEachRemaining(mode -> {
                for (JsonNode row : mode.getValue()) {
                    ObjectNode merged = row.deepCopy();
                    if (isDtm && row.has("dtm")) {
                        merged.setAll((ObjectNode) row.path("dtm"));
                    }
                    for (String protocol : words(merged.path("over").asText(mode.getKey().equals("workflow")
                            ? "http grpc"
                            : "http grpc json-rpc"), " ")) {
                        all.add(of(mode.getKey(), protocol, merged));
                    }
                }
            });
            return all;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static DtmScenario of(String mode, String protocol, ObjectNode row) {
        List<String> branches = words(row.path("branches").asText("01 02"), " ");
        if (!row.has("send")) {
            row.put("send", switch (mode) {
                case "tcc", "xa" -> "prepare; register " + String.join("; register ", branches) + "; submit";
                default -> "submit";
            });
        }
        Map<String, String> expected = new LinkedHashMap<>();
        SEEN.stream().filter(row::has).forEach(field -> expected.put(field, row.path(field).asText()));
        Map<String, List<String>> participants = new LinkedHashMap<>();
        row.path("participants").fields().forEachRemaining(
                call -> participants.put(call.getKey(), words(call.getValue().asText(), " ")));
        ObjectNode options = DtmWire.object().put("retry_interval", 1).put("request_timeout", 10);
        row.path("options").fields().forEachRemaining(option -> options.set(option.getKey(), option.getValue()));
        return new DtmScenario(row.path("name").asText(), mode, protocol, options, branches,
                row.path("payloads").asBoolean(true), row.path("speak").asText().equals(DtmCaller.JSON_RPC),
                row.path("topic").asText(), words(row.path("send").asText(), "; "), participants, expected,
                row.path("differs").asText());
    }

    private static List<String> words(String text, String separator) {
        return text.isEmpty() ? List.of() : Arrays.asList(text.split(separator, -1));
    }

    @Override
    public String toString() {
        return mode + ", " + name + ", " + protocol;
    }
}

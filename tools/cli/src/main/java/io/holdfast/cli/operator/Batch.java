package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import java.util.ArrayList;
import java.util.List;

/** One order for all transactions that match a filter: first a dry run, then the order for the transactions that it found. */
final class Batch {

    private final ServerClient client;
    private final String path;
    private final ObjectNode order;

    /** @param order filter, actor and reason */
    Batch(ServerClient client, String action, ObjectNode order) {
        this.client = client;
        this.path = "/api/v1/operator/" + action;
        this.order = order;
    }

    /** One request to the server: its cursor, and the number of its matches. */
    private record Page(String cursor, int matched) {}

    /** The result of a dry run. */
    record Found(List<Page> pages, List<String> gids, List<String> notices) {

        /** For a command that names the gids. */
        Found asOnePage() {
            return new Found(List.of(new Page("", gids.size())), gids, notices);
        }
    }

    /**
     * The result of an order. {@code refused} has gid, code and message of the transactions for which it was not carried out, or may not
     * have been.
     */
    record Done(int applied, List<JsonNode> refused) {

        private static final String FINISHED_MEANWHILE = ErrorCode.WRONG_STATE.wireName();

        /** Refusals without those of transactions that have finished meanwhile, which need no attention. */
        List<JsonNode> problems() {
            return refused.stream().filter(one -> !isFinishedMeanwhile(one)).toList();
        }

        static boolean isFinishedMeanwhile(JsonNode refusal) {
            return refusal.path("code").asText().equals(FINISHED_MEANWHILE);
        }
    }

    Found look() throws ClientException, InterruptedException {
        List<Page> pages = new ArrayList<>();
        List<String> gids = new ArrayList<>();
        List<String> notices = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode answer = client.post(path, request(cursor).put("dryRun", true));
            JsonNode refused = answer.path("refused").path(0);
            if (!refused.isMissingNode()) {
                throw new ClientException(
                        "no changes were made: " + Words.text(refused, "gid") + ": " + Words.text(refused, "message"));
            }
            answer.path("gids").forEach(gid -> gids.add(gid.asText()));
            notices.addAll(Notices.texts(answer.path("notices")));
            pages.add(new Page(cursor, answer.path("matched").asInt()));
            cursor = answer.path("nextCursor").asText("");
        } while (!cursor.isEmpty());
        return new Found(pages, gids, notices);
    }

    /**
     * Carries out the order for the transactions that match when it arrives.
     *
     * @throws ClientException if the server refuses or does not answer; the message says what was done before
     */
    Done carryOut(Found found) throws ClientException, InterruptedException {
        int applied = 0;
        List<JsonNode> refused = new ArrayList<>();
        for (Page page : found.pages()) {
            if (page.matched() == 0) {
                continue;
            }
            JsonNode answer;
            try {
                answer = client.post(path, request(page.cursor()).put("dryRun", false));
            } catch (ClientException e) {
                throw new ClientException(
                        (applied == 0 ? "" : applied + " were processed before this error: ") + e.getMessage()
                                + (e.mayHaveBeenDone()
                                        ? ". The command may have been applied: check with tx list, or run it again"
                                        : ""),
                        e);
            }
            applied += answer.path("applied").asInt();
            answer.path("refused").forEach(refused::add);
        }
        return new Done(applied, refused);
    }

    private ObjectNode request(String cursor) {
        ObjectNode request = order.deepCopy();
        return cursor.isEmpty() ? request : request.put("cursor", cursor);
    }

    /** The matches and, if the order was carried out, its result, as JSON. */
    static ObjectNode json(Found found, Matches matches, Done done, boolean dryRun) {
        ObjectNode json = Json.object().put("dryRun", dryRun).put("matched", found.gids().size());
        ArrayNode gids = json.putArray("gids");
        found.gids().forEach(gids::add);
        json.set("shown", matches.json());
        ArrayNode refused = json.put("applied", done.applied()).putArray("refused");
        done.refused().forEach(refused::add);
        return json;
    }
}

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

    /** The limit of one request. */
    static final int MAX_AT_ONCE = 1_000;

    private final ServerClient client;
    private final String action;
    private final String path;
    private final ObjectNode order;

    /** @param order filter, actor and reason */
    Batch(ServerClient client, String action, ObjectNode order) {
        this.client = client;
        this.action = action;
        this.path = "/api/v1/operator/" + action;
        this.order = order;
    }

    /** The result of a dry run. */
    record Found(List<String> gids, List<String> notices) {}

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
            notices.addAll(Notices.labelled(answer.path("notices")));
            cursor = answer.path("nextCursor").asText("");
        } while (!cursor.isEmpty());
        return new Found(gids, notices.stream().distinct().toList());
    }

    /**
     * Carries out the order for exactly the transactions of the dry run.
     *
     * @throws ClientException if the server refuses or does not answer; the message says what was done before
     */
    Done carryOut(Found found) throws ClientException, InterruptedException {
        int applied = 0;
        List<JsonNode> refused = new ArrayList<>();
        // A batch of gids keeps the reason of an earlier pause, which "pause --paused" is meant to replace.
        boolean replacesPause = action.equals("pause") && order.at("/filter/paused").asBoolean();
        int size = replacesPause || !acceptsGids(found) ? 1 : MAX_AT_ONCE;
        for (int from = 0; from < found.gids().size(); from += size) {
            List<String> gids = found.gids().subList(from, Math.min(from + size, found.gids().size()));
            JsonNode answer;
            try {
                answer = size == 1 ? sendOne(gids.getFirst()) : send(gids, false);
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

    /** During a rolling upgrade, the leader may know only filters. */
    private boolean acceptsGids(Found found) throws ClientException, InterruptedException {
        try {
            if (!found.gids().isEmpty()) {
                send(found.gids().subList(0, 1), true);
            }
            return true;
        } catch (ClientException e) {
            if (e.code().equals(ErrorCode.INVALID.wireName())) {
                return false;
            }
            throw e;
        }
    }

    private JsonNode send(List<String> gids, boolean dryRun) throws ClientException, InterruptedException {
        ObjectNode request = withoutFilter().put("dryRun", dryRun);
        if (action.equals("settle")) {
            request.put("confirmCount", gids.size());
        }
        gids.forEach(request.putArray("gids")::add);
        return client.post(path, request);
    }

    private JsonNode sendOne(String gid) throws ClientException, InterruptedException {
        ObjectNode result = Json.object();
        try {
            client.post(Cases.path(gid, "/operator/" + action), withoutFilter());
            result.put("applied", 1);
        } catch (ClientException e) {
            if (!e.code().equals(Done.FINISHED_MEANWHILE)) {
                throw e;
            }
            result.putArray("refused").addObject().put("gid", gid).put("code", e.code()).put("message", e.getMessage());
        }
        return result;
    }

    private ObjectNode withoutFilter() {
        return order.deepCopy().without("filter");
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

package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.output.Fields;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;

/** One action for several transactions: first a dry run, then the action for exactly the transactions that it found. */
final class Batch {

    /** The limit of one request, and of what one person can check. */
    static final int MAX_AT_ONCE = 1_000;

    private final ServerClient client;
    private final String action;
    private final String path;
    private final ObjectNode audit;
    private final ObjectNode selection;

    /**
     * @param audit     actor and reason
     * @param selection a filter, or gids
     */
    Batch(ServerClient client, String action, ObjectNode audit, ObjectNode selection) {
        this.client = client;
        this.action = action;
        this.path = "/api/v1/operator/" + action;
        this.audit = audit;
        this.selection = selection;
    }

    /** The result of a dry run. */
    record Found(List<String> gids, List<String> notices) {}

    /** A transaction to which the action was not applied, or may not have been. {@code --json} prints these components. */
    record Refusal(String gid, String code, String message) {

        boolean isFinishedMeanwhile() {
            return code.equals(ErrorCode.WRONG_STATE.wireName());
        }
    }

    record Result(int applied, List<Refusal> refused) {

        static final Result NONE = new Result(0, List.of());

        /** The refusals that need attention. */
        List<Refusal> problems() {
            return refused.stream().filter(one -> !one.isFinishedMeanwhile()).toList();
        }
    }

    Found dryRun() throws ClientException, InterruptedException {
        List<String> gids = new ArrayList<>();
        Set<String> notices = new LinkedHashSet<>();
        ObjectNode request = audit.deepCopy().put("dryRun", true).setAll(selection);
        while (true) {
            JsonNode page = client.post(path, request);
            JsonNode refused = page.path("refused").path(0);
            if (!refused.isMissingNode()) {
                throw new ClientException(
                        "no changes were made: " + Fields.text(refused, "gid") + ": "
                                + Fields.text(refused, "message"));
            }
            page.path("gids").forEach(gid -> gids.add(gid.asText()));
            notices.addAll(Notices.labelled(page.path("notices")));
            String cursor = page.path("nextCursor").asText("");
            if (cursor.isEmpty()) {
                return new Found(gids, List.copyOf(notices));
            }
            request.put("cursor", cursor);
        }
    }

    /** @throws ClientException if the server refuses or does not respond; the message says what was done before */
    Result apply(List<String> gids) throws ClientException, InterruptedException {
        int applied = 0;
        List<Refusal> refused = new ArrayList<>();
        // A batch of gids keeps the reason of an earlier pause, which "pause --paused" is meant to replace.
        boolean replacesPause = action.equals("pause") && selection.at("/filter/paused").asBoolean();
        for (List<String> part : gids.stream().gather(Gatherers.windowFixed(replacesPause ? 1 : MAX_AT_ONCE))
                .toList()) {
            try {
                Result result = replacesPause ? sendOne(part.getFirst()) : send(part);
                applied += result.applied();
                refused.addAll(result.refused());
            } catch (ClientException e) {
                ClientException failure = e
                        .adviseIfUnknown("The command may have been applied: check with tx list, or run it again");
                throw applied == 0
                        ? failure
                        : new ClientException(applied + " were processed before this error: " + failure.getMessage(),
                                e);
            }
        }
        return new Result(applied, refused);
    }

    private Result send(List<String> gids) throws ClientException, InterruptedException {
        ObjectNode request = audit.deepCopy().put("dryRun", false);
        if (action.equals("settle")) {
            request.put("confirmCount", gids.size());
        }
        gids.forEach(request.putArray("gids")::add);
        JsonNode response = client.post(path, request);
        return new Result(response.path("applied").asInt(), response.path("refused").valueStream().map(
                one -> new Refusal(one.path("gid").asText(), one.path("code").asText(), one.path("message").asText()))
                .toList());
    }

    private Result sendOne(String gid) throws ClientException, InterruptedException {
        try {
            client.post(TransactionApi.path(gid, "/operator/" + action), audit);
            return new Result(1, List.of());
        } catch (ClientException e) {
            if (!e.hasCode(ErrorCode.WRONG_STATE)) {
                throw e;
            }
            return new Result(0, List.of(new Refusal(gid, e.code(), String.valueOf(e.getMessage()))));
        }
    }
}

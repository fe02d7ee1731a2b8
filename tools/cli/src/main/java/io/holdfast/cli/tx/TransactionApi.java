package io.holdfast.cli.tx;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Ids;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.TransactionList;
import io.holdfast.cli.output.Fields;
import io.holdfast.ingress.rest.SeataStatusEndpoint;
import io.holdfast.runtime.process.ShellText;
import java.util.Optional;

/** Requests about one transaction. */
final class TransactionApi {

    private TransactionApi() {
    }

    static Query path(JsonNode transaction, String operation) {
        return path(transaction.path("gid").asText(), operation);
    }

    /**
     * A gid that a client would resolve as part of the path is sent as a parameter. New transactions cannot have such a gid, but stored
     * ones may.
     *
     * @param operation the rest of the path after the gid
     */
    static Query path(String gid, String operation) {
        String transactions = TransactionList.ALL.text();
        return Ids.gidProblem(gid).isEmpty()
                ? new Query(transactions + "/" + Query.encoded(gid) + operation)
                : new Query(transactions + "/~" + operation).with("gid", gid);
    }

    /** The full view; empty if the server does not know the gid. */
    static Optional<JsonNode> find(ServerClient client, String gid) throws ClientException, InterruptedException {
        try {
            return Optional.of(client.get(path(gid, "")));
        } catch (ClientException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    static JsonNode byGidOrKey(ServerClient client, String id) throws ClientException, InterruptedException {
        Optional<JsonNode> found = find(client, id);
        return found.isPresent() ? found.get() : byKey(client, id, "the gid or the business key ");
    }

    static JsonNode byKey(ServerClient client, String key) throws ClientException, InterruptedException {
        return byKey(client, key, "the business key ");
    }

    private static JsonNode byKey(ServerClient client, String key, String searched)
            throws ClientException, InterruptedException {
        JsonNode summary = summaryByKey(client, key);
        if (summary.isMissingNode()) {
            throw new ClientException("no transaction has " + searched + key
                    + ": it was never started, or its retention period has expired");
        }
        return client.get(path(summary, ""));
    }

    /** Describes the conflict if the gid of a transaction is also the business key of another one. */
    static Optional<String> ambiguity(ServerClient client, String id, JsonNode found)
            throws ClientException, InterruptedException {
        if (!Ids.gidProblem(id).isEmpty()) {
            return Optional.empty();
        }
        JsonNode other = summaryByKey(client, id);
        return other.path("businessKey").asText().equals(id) && !other.path("gid").equals(found.path("gid"))
                ? Optional.of(ShellText.oneLine(id) + " is both a gid and the business key of transaction "
                        + Fields.text(other, "gid"))
                : Optional.empty();
    }

    private static JsonNode summaryByKey(ServerClient client, String key) throws ClientException, InterruptedException {
        return client.get(TransactionList.ALL.with("businessKey", key)).path("transactions").path(0);
    }

    /**
     * How many unfinished transactions wait for the same target, including this one; -1 if it waits for none, or if the caller is not an
     * operator. Changes nothing.
     */
    static int countWithSameTarget(ServerClient client, JsonNode transaction)
            throws ClientException, InterruptedException {
        String target = transaction.path("target").asText();
        if (target.isEmpty()) {
            return -1;
        }
        ObjectNode request = Json.object().put("dryRun", true);
        request.putObject("filter").put("target", target);
        try {
            return client.post("/api/v1/operator/retry", request).path("matched").asInt();
        } catch (ClientException e) {
            // The server can reject a target without a port once its last transaction has finished.
            if (e.hasCode(ErrorCode.INVALID)) {
                return 0;
            }
            if (e.hasCode(ErrorCode.FORBIDDEN)) {
                return -1;
            }
            throw e;
        }
    }

    /** Whether the transaction cannot continue, because a restore has suspended Seata's protocol. False if the caller may not query that. */
    static boolean isSuspended(ServerClient client, JsonNode transaction) throws ClientException, InterruptedException {
        if (!transaction.path("wire").asText().equals("seata") || transaction.path("finished").asBoolean()
                || transaction.path("incident").asBoolean()) {
            return false;
        }
        try {
            return client.get(SeataStatusEndpoint.PATH).path("suspended").asBoolean();
        } catch (ClientException e) {
            if (e.hasCode(ErrorCode.FORBIDDEN)) {
                return false;
            }
            throw e;
        }
    }
}

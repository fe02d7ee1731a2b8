package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Ids;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Json;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.ingress.rest.SeataStatusEndpoint;
import java.util.Optional;

/** Reads one transaction with all its details. */
final class Cases {

    private static final String TRANSACTIONS = "/api/v1/transactions/";

    private Cases() {
    }

    /** The path of a transaction. */
    static String path(String gid) {
        return path(gid, "");
    }

    /**
     * The path of an operation on a transaction. A gid that a client would resolve as part of the path is sent as a parameter. New
     * transactions cannot have such a gid, but stored ones may.
     *
     * @param rest the rest of the path after the gid, with its parameters
     */
    static String path(String gid, String rest) {
        return Ids.gidProblem(gid).isEmpty()
                ? TRANSACTIONS + ServerClient.encoded(gid) + rest
                : TRANSACTIONS + "~" + rest + (rest.indexOf('?') < 0 ? "?" : "&") + "gid=" + ServerClient.encoded(gid);
    }

    /** Finds a transaction by gid, or else by business key. */
    static JsonNode byGidOrKey(ServerClient client, String id) throws ClientException, InterruptedException {
        try {
            return client.get(path(id));
        } catch (ClientException e) {
            if (!e.isNotFound()) {
                throw e;
            }
            JsonNode found = listed(client, id);
            if (found.isMissingNode()) {
                throw new ClientException("no transaction has the gid or the business key " + Words.clean(id)
                        + ": it was never started, or its retention period has expired");
            }
            return client.get(path(found.path("gid").asText()));
        }
    }

    /** Describes the conflict if the gid of a transaction is also the business key of another one. */
    static Optional<String> ambiguity(ServerClient client, String id, JsonNode found)
            throws ClientException, InterruptedException {
        if (!Ids.gidProblem(id).isEmpty()) {
            return Optional.empty();
        }
        JsonNode other = listed(client, id);
        return other.path("businessKey").asText().equals(id) && !other.path("gid").equals(found.path("gid"))
                ? Optional.of(Words.clean(id) + " is both a gid and the business key of transaction "
                        + Words.text(other, "gid"))
                : Optional.empty();
    }

    static JsonNode byKey(ServerClient client, String key) throws ClientException, InterruptedException {
        JsonNode found = listed(client, key);
        if (found.isMissingNode()) {
            throw new ClientException("no transaction has the business key " + Words.clean(key)
                    + ": it was never started, or its retention period has expired");
        }
        return client.get(path(found.path("gid").asText()));
    }

    private static JsonNode listed(ServerClient client, String key) throws ClientException, InterruptedException {
        return client.get("/api/v1/transactions?businessKey=" + ServerClient.encoded(key)).path("transactions").path(0);
    }

    /**
     * How many unfinished transactions wait for the same target, including this one; -1 if it waits for none, or if the caller is not an
     * operator. Changes nothing.
     */
    static int alike(ServerClient client, JsonNode transaction) throws ClientException, InterruptedException {
        String target = target(transaction);
        if (target.isEmpty()) {
            return -1;
        }
        var order = Json.object().put("dryRun", true);
        order.putObject("filter").put("target", target);
        try {
            return client.post("/api/v1/operator/retry", order).path("matched").asInt();
        } catch (ClientException e) {
            // The server can reject a target without a port once its last transaction has finished.
            if (e.code().equals(ErrorCode.INVALID.wireName())) {
                return 0;
            }
            if (e.code().equals(ErrorCode.FORBIDDEN.wireName())) {
                return -1;
            }
            throw e;
        }
    }

    /** Host and port of the participant that blocks the transaction; empty if there is none. */
    static String target(JsonNode transaction) {
        return transaction.path("target").asText();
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
            if (e.code().equals(ErrorCode.FORBIDDEN.wireName())) {
                return false;
            }
            throw e;
        }
    }

    /** Explains that the server calls no participants, if that affects the transaction. */
    static Optional<String> pausedServer(JsonNode transaction) {
        return transaction.path("serverPaused").asBoolean() && !transaction.path("finished").asBoolean()
                ? Optional.of(
                        "The server runs with --paused and calls no participants until it is restarted without that setting.")
                : Optional.empty();
    }
}

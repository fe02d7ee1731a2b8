package io.holdfast.cli.seata;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.TransactionList;
import io.holdfast.cli.seata.Finding.Status;
import io.holdfast.ingress.rest.SeataStatusEndpoint;
import java.util.List;

/** The checks of Holdfast as the old coordinator, before a rollback to Seata's server. */
record HoldfastCluster(ServerClient client) {

    /**
     * Finds the nodes that still serve Seata's clients, including those that {@code --old-server} omits.
     *
     * @param namedAddresses the number of distinct addresses in {@code --old-server}
     */
    List<Finding> checkStopped(long namedAddresses) throws ClientException, InterruptedException {
        JsonNode nodes = client.get("/api/v1/nodes").path("nodes");
        if (nodes.isEmpty()) {
            throw new ClientException("the response is not a list of nodes");
        }
        // A node that does not report can be frozen, and still serve its clients afterwards.
        Status ofSilentNode = namedAddresses < nodes.size() ? Status.ERROR : Status.NOTE;
        return nodes.valueStream().map(node -> checkStopped(node, ofSilentNode)).toList();
    }

    private static Finding checkStopped(JsonNode node, Status ofSilentNode) {
        String subject = "Holdfast node " + node.path("id").asText();
        if (!node.has("seata")) {
            return new Finding(ofSilentNode,
                    subject + ": does not report its status; name every node in --old-server, and restart it only without --seata");
        }
        return node.path("seata").asBoolean()
                ? new Finding(Status.BLOCKED, subject + ": still runs with --seata; restart it without")
                : new Finding(Status.OK, subject + ": runs without --seata");
    }

    /** Finds the unfinished transactions that Seata's clients have begun. */
    Finding checkTransactions() throws InterruptedException {
        try {
            // A tenant's token would get an empty list. It is refused here.
            if (client.get(SeataStatusEndpoint.PATH).path("suspended").asBoolean()) {
                return new Finding(Status.BLOCKED,
                        "Holdfast: a restore may have lost transactions. Follow \"Seata clients\" in docs/operations/backup.md");
            }
            TransactionList list = TransactionList.read(client, TransactionList.UNFINISHED,
                    one -> one.path("wire").asText().equals("seata"), Finding.MAX_EXAMPLES + 1);
            if (list.found().isEmpty() && list.more()) {
                throw new ClientException("there are too many unfinished transactions to read them all");
            }
            return Finding.ofXids("Holdfast", "unfinished transactions of Seata's clients",
                    list.found().stream().map(one -> one.path("gid").asText()).toList());
        } catch (ClientException e) {
            return new Finding(Status.ERROR, "Holdfast: " + (e.hasCode(ErrorCode.FORBIDDEN)
                    ? "the token cannot see all transactions; use an operator's token without a tenant"
                    : e.getMessage()));
        }
    }
}

package io.holdfast.cli.reconcile;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Ids;
import io.holdfast.api.State;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.Pages;
import io.holdfast.cli.client.Query;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.client.TransactionList;
import io.holdfast.ingress.rest.WorkerEndpoints;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the transactions of database rows, and determines what it means if there is none. For one thread. */
final class TransactionLookup {

    private final ServerClient client;
    private final boolean seesAllTenants;

    TransactionLookup(ServerClient client) throws ClientException, InterruptedException {
        this.client = client;
        seesAllTenants = isServerWide(client);
    }

    private static boolean isServerWide(ServerClient client) throws ClientException, InterruptedException {
        try {
            client.get(WorkerEndpoints.WORKERS);
            return true;
        } catch (ClientException e) {
            if (e.hasCode(ErrorCode.FORBIDDEN)) {
                return false;
            }
            throw e;
        }
    }

    /** Whether "not found" proves that the coordinator does not have a transaction. */
    boolean seesAllTenants() {
        return seesAllTenants;
    }

    Instant now() {
        return client.now();
    }

    /** A time that no node's clock had passed when this method was called. {@link #now} can be seconds off in either direction. */
    Instant latestNow() throws ClientException, InterruptedException {
        return client.get("/api/v1/nodes").path("nodes").valueStream().filter(node -> node.has("time"))
                .map(node -> Instant.parse(node.path("time").asText()).plusMillis(1)).max(Instant::compareTo)
                .orElseThrow(() -> new ClientException("no node of the coordinator reports its time"));
    }

    @Nullable
    StoredTransaction find(String gid) throws ClientException, InterruptedException {
        try {
            return new StoredTransaction(client.get(new Query("/api/v1/transactions/~").with("gid", gid)),
                    seesAllTenants);
        } catch (ClientException e) {
            if (e.hasCode(ErrorCode.NOT_FOUND)
                    || e.hasCode(ErrorCode.INVALID) && !Ids.gidProblem(gid).isEmpty()) {
                return null;
            }
            throw e;
        }
    }

    /** The gids of the unfinished and the manually settled transactions. */
    List<String> unresolvedGids() throws ClientException, InterruptedException {
        List<String> gids = list(TransactionList.UNFINISHED);
        gids.addAll(list(TransactionList.ALL.with("state", State.SETTLED_BY_HAND)));
        return gids;
    }

    /** The gids of the transactions that are held after a restore. */
    List<String> heldGids() throws ClientException, InterruptedException {
        return list(TransactionList.UNFINISHED.with("heldAfterRestore", true));
    }

    private List<String> list(Query query) throws ClientException, InterruptedException {
        List<String> gids = new ArrayList<>();
        Pages pages = new Pages(client, query);
        while (pages.hasNext()) {
            pages.next(Pages.MAX_SIZE).path("transactions").forEach(one -> gids.add(one.path("gid").asText()));
        }
        if (!pages.isComplete()) {
            throw new ClientException("there are too many transactions to read them all");
        }
        return gids;
    }
}

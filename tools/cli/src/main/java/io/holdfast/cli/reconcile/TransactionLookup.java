package io.holdfast.cli.reconcile;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Ids;
import io.holdfast.api.State;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.ingress.rest.WorkerEndpoints;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the transactions of database rows, and determines what it means if there is none. For one thread. */
final class TransactionLookup {

    private static final String TRANSACTIONS = "/api/v1/transactions";
    /** Of 1,000 transactions each. */
    private static final int MAX_PAGES = 200;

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
            if (e.code().equals(ErrorCode.FORBIDDEN.wireName())) {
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
            return new StoredTransaction(client.get(TRANSACTIONS + "/~?gid=" + ServerClient.encoded(gid)),
                    seesAllTenants);
        } catch (ClientException e) {
            if (e.code().equals(ErrorCode.NOT_FOUND.wireName())
                    || e.code().equals(ErrorCode.INVALID.wireName()) && !Ids.gidProblem(gid).isEmpty()) {
                return null;
            }
            throw e;
        }
    }

    /** The gids of the unfinished and the manually settled transactions. */
    List<String> unresolvedGids() throws ClientException, InterruptedException {
        List<String> gids = list(state -> !state.isFinished(), "");
        gids.addAll(list(state -> state == State.SETTLED_BY_HAND, ""));
        return gids;
    }

    /** The gids of the transactions that are held after a restore. */
    List<String> heldGids() throws ClientException, InterruptedException {
        return list(state -> !state.isFinished(), "&heldAfterRestore=true");
    }

    private List<String> list(Predicate<State> states, String filter) throws ClientException, InterruptedException {
        String query = TRANSACTIONS + "?limit=1000" + filter
                + Stream.of(State.values()).filter(states).map(state -> "&state=" + state)
                        .collect(Collectors.joining());
        List<String> gids = new ArrayList<>();
        String cursor = "";
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            JsonNode page = client.get(query + cursor);
            page.path("transactions").forEach(transaction -> gids.add(transaction.path("gid").asText()));
            if (!page.hasNonNull("nextCursor")) {
                return gids;
            }
            cursor = "&cursor=" + ServerClient.encoded(page.path("nextCursor").asText());
        }
        throw new ClientException("the search for a gid did not end within " + MAX_PAGES + " pages of transactions");
    }
}

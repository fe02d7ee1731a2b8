package io.holdfast.cli.seata;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.State;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.seata.Finding.Status;
import io.holdfast.ingress.rest.SeataStatusEndpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The unfinished transactions that Seata's clients have begun in Holdfast. */
final class HoldfastTransactions {

    private static final String UNFINISHED = "/api/v1/transactions?limit=1000" + Stream.of(State.values())
            .filter(state -> !state.isFinished()).map(state -> "&state=" + state).collect(Collectors.joining());
    private static final String PROTOCOL = "seata";
    /** Ends the search if other clients begin transactions faster than it reads them. */
    private static final int MAX_PAGES = 2_000;

    private HoldfastTransactions() {
    }

    static Finding check(ServerClient client) throws InterruptedException {
        try {
            // A tenant's token would get an empty list. It is refused here.
            if (client.get(SeataStatusEndpoint.PATH).path("suspended").asBoolean()) {
                return new Finding(Status.BLOCKED,
                        "Holdfast: a restore may have lost transactions. Follow \"Seata clients\" in docs/operations/backup.md");
            }
            return Finding.ofXids("Holdfast", "unfinished transactions of Seata's clients", find(client));
        } catch (ClientException e) {
            return new Finding(Status.ERROR, "Holdfast: " + (e.code().equals(ErrorCode.FORBIDDEN.wireName())
                    ? "the token cannot see all transactions; use an operator's token without a tenant"
                    : e.getMessage()));
        }
    }

    private static List<String> find(ServerClient client) throws ClientException, InterruptedException {
        List<String> xids = new ArrayList<>();
        String cursor = "";
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            JsonNode page = client.get(UNFINISHED + cursor);
            if (!page.path("transactions").isArray()) {
                throw new ClientException("the response is not a list of transactions");
            }
            page.path("transactions").valueStream().filter(one -> one.path("wire").asText().equals(PROTOCOL))
                    .forEach(one -> xids.add(one.path("gid").asText()));
            if (!page.hasNonNull("nextCursor") || xids.size() > Finding.MAX_EXAMPLES) {
                return xids;
            }
            cursor = "&cursor=" + ServerClient.encoded(page.path("nextCursor").asText());
        }
        throw new ClientException("the list of unfinished transactions did not end within " + MAX_PAGES + " pages");
    }
}

package io.holdfast.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.State;
import io.holdfast.cli.output.Fields;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The summaries of the transactions that match a query. A transaction that moves to the archive while they are read may appear twice.
 *
 * @param more    whether further ones may match
 * @param notices which transactions the search cannot find
 */
public record TransactionList(List<JsonNode> found, boolean more, List<String> notices) {

    public static final Query ALL = new Query("/api/v1/transactions");
    public static final Query UNFINISHED = ALL.withEach("state",
            Stream.of(State.values()).filter(state -> !state.isFinished()).toList());

    /** @param wanted the conditions that the server does not check */
    public static TransactionList read(ServerClient client, Query query, Predicate<JsonNode> wanted, int limit)
            throws ClientException, InterruptedException {
        List<JsonNode> found = new ArrayList<>();
        Set<String> notices = new LinkedHashSet<>();
        Pages pages = new Pages(client, query);
        // One more than the limit shows whether there are further ones. If one page is not enough, large pages need fewer requests.
        int size = Math.min(Pages.MAX_SIZE, limit + 1);
        while (pages.hasNext() && found.size() <= limit) {
            JsonNode page = pages.next(size);
            if (!page.path("transactions").isArray()) {
                throw new ClientException("the response is not a list of transactions");
            }
            page.path("transactions").valueStream().filter(wanted).forEach(found::add);
            page.path("notices").forEach(notice -> notices.add(Fields.text(notice, "text")));
            size = Pages.MAX_SIZE;
        }
        return new TransactionList(found.stream().limit(limit).toList(), found.size() > limit || !pages.isComplete(),
                List.copyOf(notices));
    }
}

package io.holdfast.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A list that is read page by page, up to a limit. A transaction that moves to the archive in the meantime may appear twice.
 *
 * @param found the summaries, oldest first
 * @param more  whether further ones match
 * @param notices which transactions the search cannot find
 */
record Summaries(List<JsonNode> found, boolean more, List<String> notices) {

    private static final int MAX_PAGE = 1_000;
    /** Each page covers a limited number of transactions, and a command has to end. */
    private static final int MAX_PAGES = 10_000;

    /**
     * @param query  parameters, each with an ampersand before it
     * @param wanted the conditions that the server does not check
     */
    static Summaries read(ServerClient client, String query, Predicate<JsonNode> wanted, int most)
            throws ClientException, InterruptedException {
        List<JsonNode> found = new ArrayList<>();
        List<String> notices = new ArrayList<>();
        String cursor = "";
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            // One more than wanted shows whether there are further ones. If one page is not enough, large pages need fewer requests.
            int limit = pages == 0 ? Math.min(MAX_PAGE, most + 1) : MAX_PAGE;
            JsonNode page = client.get("/api/v1/transactions?limit=" + limit + query
                    + (cursor.isEmpty() ? "" : "&cursor=" + ServerClient.encoded(cursor)));
            for (JsonNode summary : page.path("transactions")) {
                if (wanted.test(summary)) {
                    found.add(summary);
                }
            }
            Notices.texts(page.path("notices")).stream().filter(text -> !notices.contains(text)).forEach(notices::add);
            String next = page.path("nextCursor").asText("");
            if (found.size() > most) {
                return new Summaries(found.subList(0, most), true, notices);
            }
            if (next.isEmpty()) {
                return new Summaries(found, false, notices);
            }
            cursor = next;
        }
        return new Summaries(found, true, notices);
    }
}

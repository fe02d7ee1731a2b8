package io.holdfast.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/** Reads a list page by page, following {@code nextCursor}. For one thread. */
public final class Pages {

    /** The largest page that the server returns. */
    public static final int MAX_SIZE = 1_000;

    /** Pages can be empty, and a list can grow faster than it is read, but a command has to end. */
    private static final int MAX_PAGES = 10_000;

    private final ServerClient client;
    private final Query query;
    private @Nullable String cursor;
    private int count;

    public Pages(ServerClient client, Query query) {
        this.client = client;
        this.query = query;
    }

    /** False at the end of the list, and after too many pages; {@link #isComplete} tells which. */
    public boolean hasNext() {
        return !isComplete() && count < MAX_PAGES;
    }

    public boolean isComplete() {
        return count > 0 && cursor == null;
    }

    /** @param size the most entries of the page */
    public JsonNode next(int size) throws ClientException, InterruptedException {
        JsonNode page = client.get(query.with("limit", size).with("cursor", cursor));
        cursor = page.path("nextCursor").textValue();
        count++;
        return page;
    }
}

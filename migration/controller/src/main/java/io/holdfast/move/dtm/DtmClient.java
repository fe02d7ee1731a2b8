package io.holdfast.move.dtm;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.holdfast.move.json.JsonCodec;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Http;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Queries and changes transactions on an engine that speaks dtm's protocol. Thread-safe; each request times out after three seconds. */
public final class DtmClient {

    private static final String ROOT = "/api/dtmsvr/";
    /** The largest page that every engine accepts. */
    private static final int PAGE_SIZE = 1_000;

    /** A page of the transaction list. The next position is empty after the last page. */
    @JsonNaming(SnakeCaseStrategy.class)
    public record Page(List<DtmTransaction> transactions, String nextPosition) {}

    /** A response with the time of the engine's clock, which may differ from ours. */
    public record Timed<T>(T value, long atMillis) {}

    private final Http http;
    private final List<String> flows;

    /** @param flows the {@linkplain DtmDetails#flow flows} of the service that is being migrated */
    public DtmClient(Http http, List<String> flows) {
        this.http = http;
        this.flows = List.copyOf(flows);
    }

    /** Returns the engine's address without a trailing slash. */
    public String url() {
        return http.url();
    }

    /** Returns the engine's current time. */
    public long nowMillis() throws EngineException {
        return http.get(ROOT + "version").atMillis();
    }

    /** Returns a transaction with its branches. */
    public DtmDetails query(String gid) throws EngineException {
        return timedQuery(gid).value();
    }

    /** Returns a transaction with its branches, and the time of the response. */
    public Timed<DtmDetails> timedQuery(String gid) throws EngineException {
        return get("query?gid=" + Http.encoded(gid), DtmDetails.class);
    }

    /** Returns whether a transaction belongs to one of the service's flows. */
    public boolean belongsToService(String gid) throws EngineException {
        return !flows.isEmpty() && flows.contains(query(gid).flow());
    }

    /** Returns a page of all transactions; an empty position selects the first. */
    public Timed<Page> page(String position) throws EngineException {
        return page("", position);
    }

    private Timed<Page> page(String filter, String position) throws EngineException {
        return get("all?limit=" + PAGE_SIZE + filter + "&position=" + Http.encoded(position), Page.class);
    }

    /** Returns the unfinished transactions of all services. */
    public List<DtmTransaction> unfinished() throws EngineException {
        List<DtmTransaction> unfinished = new ArrayList<>();
        for (String status : DtmTransaction.OPEN_STATUSES) {
            String position = "";
            do {
                Page page = page("&status=" + status, position).value();
                // Some of dtm's stores ignore the filter.
                page.transactions().stream().filter(one -> one.status().equals(status)).forEach(unfinished::add);
                position = page.nextPosition();
            } while (!position.isEmpty());
        }
        return unfinished;
    }

    /** Sends a request once. The caller interprets the status code. */
    public Http.Answer send(DtmRequest request) throws EngineException {
        return http.postJson(ROOT + request.endpoint(), JsonCodec.write(request));
    }

    private <T extends Record> Timed<T> get(String path, Class<T> type) throws EngineException {
        Http.Answer response = http.get(ROOT + path);
        if (!response.isSuccess()) {
            throw new EngineException(url() + " responded with status " + response.status() + ": " + response.text());
        }
        try {
            return new Timed<>(JsonCodec.read(response.text(), type), response.atMillis());
        } catch (IOException e) {
            throw new EngineException("invalid response from " + url() + ROOT + path + ": " + e.getMessage(), e);
        }
    }
}

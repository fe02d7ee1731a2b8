package io.holdfast.router.internal.dtm;

import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.json.Json;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Queries and changes transactions on an engine that speaks dtm's protocol. Thread-safe; each request times out after three seconds. */
public record DtmClient(Http http) {

    private static final String ROOT = "/api/dtmsvr/";
    /** The largest page that every engine accepts. */
    private static final int PAGE_SIZE = 1_000;
    /** dtm truncates only pages that have used up much of their limit. */
    private static final int MIN_TRUNCATED_SIZE = 10;
    /** A transaction can appear on about this many consecutive pages. */
    public static final int PAGE_OVERLAP = 4;

    /**
     * A page of the transaction list.
     *
     * @param nextPosition empty after the last page
     * @param atMillis     the time by the engine's clock, which may differ from ours
     */
    public record Page(List<DtmTransaction> transactions, String nextPosition, long atMillis) {}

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
        return DtmDetails.of(queryResponse(gid).json());
    }

    /** Like {@link #query}, but with the fields that this client ignores. */
    public Http.Answer queryResponse(String gid) throws EngineException {
        return get("query?gid=" + Http.encoded(gid));
    }

    /** Lists transactions as the engine reports them. Unlike {@link #page}, consecutive pages can have gaps on Redis. */
    public Page list(String position, int limit) throws EngineException {
        return list("", position, limit);
    }

    private Page list(String filter, String position, int limit) throws EngineException {
        return pageIn(get("all?limit=" + limit + filter + "&position=" + Http.encoded(position)));
    }

    private static Page pageIn(Http.Answer response) throws EngineException {
        Map<String, Object> json = response.json();
        return new Page(Json.objects(json.get("transactions")).stream().map(DtmTransaction::of).toList(),
                Json.text(json, "next_position"), response.atMillis());
    }

    /** Returns a page of all transactions; an empty position selects the first. */
    public Page page(String position) throws EngineException {
        return page("", position);
    }

    /**
     * On Redis, dtm returns a short page and skips up to half of the range that its cursor has passed. The cursor of a smaller page lies
     * within the part that was returned in full, so the next page starts there.
     */
    private Page page(String filter, String position) throws EngineException {
        Page page = list(filter, position, PAGE_SIZE);
        List<DtmTransaction> listed = page.transactions();
        if (listed.size() < MIN_TRUNCATED_SIZE || listed.size() >= PAGE_SIZE) {
            return page;
        }
        return new Page(listed, list(filter, position, PAGE_SIZE / PAGE_OVERLAP).nextPosition(), page.atMillis());
    }

    /** Returns the unfinished transactions of all services. */
    public List<DtmTransaction> unfinished() throws EngineException {
        Map<String, DtmTransaction> unfinished = new LinkedHashMap<>();
        for (String status : DtmTransaction.OPEN_STATUSES) {
            String position = "";
            do {
                Page page = page("&status=" + status, position);
                // Some of dtm's stores ignore the filter.
                page.transactions().stream().filter(one -> one.status().equals(status))
                        .forEach(one -> unfinished.put(one.gid(), one));
                position = page.nextPosition();
            } while (!position.isEmpty());
        }
        return List.copyOf(unfinished.values());
    }

    /** Sends a request such as {@code submit} or {@code forceStop} once. The caller interprets the status code. */
    public Http.Answer post(String endpoint, Map<String, ?> body) throws EngineException {
        return http.post(ROOT + endpoint, body);
    }

    /** Returns the subscribers of all topics, sorted by topic. */
    public Map<String, List<DtmSubscriber>> topics() throws EngineException {
        Map<String, List<DtmSubscriber>> topics = new TreeMap<>();
        String position = "";
        // On Redis, queryKV without a key returns only the topics among the first few keys.
        do {
            Map<String, Object> page = get(
                    "scanKV?cat=topics&limit=" + PAGE_SIZE + "&position=" + Http.encoded(position)).json();
            topics.putAll(topicsIn(page));
            position = Json.text(page, "next_position");
        } while (!position.isEmpty());
        return topics;
    }

    /** Returns the subscribers of a topic, if it exists. */
    public Optional<List<DtmSubscriber>> subscribers(String topic) throws EngineException {
        return Optional.ofNullable(
                topicsIn(get("queryKV?cat=topics&key=" + Http.encoded(topic)).json()).get(topic));
    }

    /** Returns the topics that dtm on Redis no longer loads into its cache. It ignores changes to them, and loses them in a restart. */
    public List<String> unloadableTopics() throws EngineException {
        Map<String, List<DtmSubscriber>> stored = topics();
        stored.keySet().removeAll(topicsIn(get("queryKV?cat=topics").json()).keySet());
        return List.copyOf(stored.keySet());
    }

    private Map<String, List<DtmSubscriber>> topicsIn(Map<String, Object> values) throws EngineException {
        Map<String, List<DtmSubscriber>> topics = new TreeMap<>();
        try {
            for (Map<String, Object> topic : Json.objects(values.get("kv"))) {
                topics.put(Json.text(topic, "k"), Json.objects(Json.read(Json.text(topic, "v"))).stream()
                        .map(one -> new DtmSubscriber(Json.text(one, "url"), Json.text(one, "remark"))).toList());
            }
        } catch (IOException e) {
            throw new EngineException("invalid subscribers from " + url() + ": " + e.getMessage(), e);
        }
        return topics;
    }

    /** Adds a subscription. Returns the reason if the engine rejects it. */
    public Optional<String> subscribe(String topic, DtmSubscriber subscriber) throws EngineException {
        Http.Answer response = http.get(ROOT + "subscribe?topic=" + Http.encoded(topic) + "&url="
                + Http.encoded(subscriber.url()) + "&remark=" + Http.encoded(subscriber.remark()));
        return response.isSuccess()
                ? Optional.empty()
                : Optional.of(Json.text(response.json(), "message"));
    }

    /** Removes a subscription. */
    public void unsubscribe(String topic, DtmSubscriber subscriber) throws EngineException {
        get("unsubscribe?topic=" + Http.encoded(topic) + "&url=" + Http.encoded(subscriber.url()));
    }

    /** Returns whether the engine finds a stored gid in another case. Without a gid that has a letter, the status column stands in. */
    public boolean ignoresGidCase() throws EngineException {
        List<DtmTransaction> listed = page("").transactions();
        for (DtmTransaction one : listed) {
            String upper = one.gid().toUpperCase(Locale.ROOT);
            String other = upper.equals(one.gid()) ? upper.toLowerCase(Locale.ROOT) : upper;
            if (!other.equals(one.gid())) {
                return query(other).transaction().gid().equals(one.gid());
            }
        }
        // Some stores ignore the filter.
        return !listed.isEmpty() && listsAny(listed.get(0).status().toUpperCase(Locale.ROOT)) && !listsAny("none");
    }

    private boolean listsAny(String status) throws EngineException {
        Http.Answer response = http.get(ROOT + "all?limit=1&status=" + Http.encoded(status));
        return response.status() != 400
                && !pageIn(http.successful(response)).transactions().isEmpty();
    }

    /** Only SQL numbers its rows, only BoltDB uses gids as positions, and only Redis responds to an empty list with the limit 0. */
    public DtmStore store() throws EngineException {
        Page page = pageIn(get("all?limit=1"));
        if (page.transactions().isEmpty()) {
            return http.get(ROOT + "all?limit=0&status=none").isSuccess() ? DtmStore.REDIS : DtmStore.SQL;
        }
        DtmTransaction first = page.transactions().get(0);
        if (first.rowId() != 0) {
            return DtmStore.SQL;
        }
        return first.gid().equals(page.nextPosition()) ? DtmStore.BOLT : DtmStore.REDIS;
    }

    private Http.Answer get(String path) throws EngineException {
        return http.successful(http.get(ROOT + path));
    }
}

package io.holdfast.router.engine;

import io.holdfast.router.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * On BoltDB, dtm stores a branch under its gid followed by three digits, and stops reading at the first branch of another gid. The gids
 * {@code order-10} and {@code order-1-pay} therefore hide branches of {@code order-1}, from dtm itself and from its {@code query}.
 *
 * @deprecated Not intended for applications. Use {@link Engine#dtm}.
 */
@Deprecated
public final class HiddenBranches {
    /** Gids that can hide a branch sort directly after the gid. */
    private static final int SUCCESSORS = 100;

    private final Http http;

    public HiddenBranches(Http http) {
        this.http = http;
    }

    /** Returns a gid that would hide any branch rows after the visible ones. */
    public Optional<String> hidingGid(String gid, int visibleRows) throws EngineException {
        return hiding(gid, visibleRows).stream().map(other -> Json.text(other, "gid")).findFirst();
    }

    /** Returns a gid that had hidden branches of a finished transaction by the time that dtm read them. */
    Optional<String> causeOfSkippedCalls(Map<String, Object> transaction, List<Map<String, Object>> rows)
            throws EngineException {
        if (Json.text(transaction, "finish_time").isEmpty() || !mayHaveReadTooFew(transaction, rows.size())) {
            return Optional.empty();
        }
        Instant finished = time(transaction, "finish_time");
        return hiding(Json.text(transaction, "gid"), rows.size()).stream()
                .filter(other -> time(other, "create_time").isBefore(finished)).map(other -> Json.text(other, "gid"))
                .findFirst();
    }

    private static boolean mayHaveReadTooFew(Map<String, Object> transaction, int rows) {
        int steps = Json.objects(transaction.get("steps")).size();
        return switch (Json.text(transaction, "trans_type")) {
            case "tcc", "xa" -> rows == 0 || rows % 2 == 1;
            case "saga" -> rows < 2 * steps && mayHaveBeenRetried(transaction);
            case "msg" -> rows < steps && Json.text(transaction, "status").equals("succeed")
                    && (!Json.text(transaction, "query_prepared").isEmpty() || mayHaveBeenRetried(transaction));
            default -> false;
        };
    }

    /** The first pass uses the steps of the request. The shortest retry interval is one second, and every retry sets wait_result. */
    private static boolean mayHaveBeenRetried(Map<String, Object> transaction) {
        return Boolean.TRUE.equals(transaction.get("wait_result"))
                && Duration.between(time(transaction, "create_time"), time(transaction, "finish_time")).toSeconds() > 0;
    }

    private static Instant time(Map<String, Object> transaction, String field) {
        String text = Json.text(transaction, field);
        return text.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(text).toInstant();
    }

    private List<Map<String, Object>> hiding(String gid, int visibleRows) throws EngineException {
        if (!isBoltDb()) {
            return List.of();
        }
        return Json.objects(list(gid, SUCCESSORS).get("transactions")).stream()
                .filter(other -> key(Json.text(other, "gid"), 0).compareTo(key(gid, visibleRows)) < 0).toList();
    }

    private static String key(String gid, int row) {
        return gid + String.format(Locale.ROOT, "%03d", row);
    }

    /** Only BoltDB uses a gid as the position in a list. SQL uses the row ID, which a numeric gid can equal. */
    private boolean isBoltDb() throws EngineException {
        Map<String, Object> page = list("", 1);
        return Json.objects(page.get("transactions")).stream()
                .anyMatch(first -> Json.text(first, "gid").equals(Json.text(page, "next_position"))
                        && !(first.get("id") instanceof Number id && id.longValue() > 0));
    }

    private Map<String, Object> list(String position, int limit) throws EngineException {
        Http.Answer response = http.get("/api/dtmsvr/all?limit=" + limit + "&position=" + Http.encoded(position));
        if (!response.isSuccess()) {
            throw new EngineException(
                    http.url() + " responded with status " + response.status() + ": " + response.text());
        }
        return response.json();
    }
}

package io.holdfast.router.engine;

import io.holdfast.router.json.Json;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What dtm's interface tells about single transactions. Thread-safe.
 *
 * @deprecated Not intended for applications. Use {@link Engine#dtm}.
 */
@Deprecated
public final class DtmTransactions {

    /** The most that every server takes. */
    private static final int PAGE = 1_000;

    private final Http http;
    private final List<String> flows;

    /** @param flows paths of the first steps that belong to one service */
    public DtmTransactions(Http http, List<String> flows) {
        this.http = http;
        this.flows = List.copyOf(flows);
    }

    /** Everything about one: {@code transaction}, which is absent for an unknown gid, and {@code branches}. */
    public Map<String, Object> query(String gid) throws EngineException {
        Http.Answer answer = http.get("/api/dtmsvr/query?gid=" + Http.encoded(gid));
        if (!answer.isSuccess()) {
            throw new EngineException(http.url() + " responded with status " + answer.status());
        }
        return answer.json();
    }

    /** Answers of everything but the flows: for commands, and for lists with filters. */
    public Http http() {
        return http;
    }

    /** All that have not ended. */
    public List<Map<String, Object>> unfinished() throws EngineException {
        List<Map<String, Object>> all = new ArrayList<>();
        for (String status : List.of("prepared", "submitted", "aborting")) {
            String position = "";
            do {
                Http.Answer answer = http.get("/api/dtmsvr/all?limit=" + PAGE + "&status=" + status + "&position="
                        + Http.encoded(position));
                if (!answer.isSuccess()) {
                    throw new EngineException(http.url() + " responded with status " + answer.status() + ": "
                            + answer.text());
                }
                Map<String, Object> page = answer.json();
                // Not every store of dtm filters.
                Json.objects(page.get("transactions")).stream().filter(one -> Json.text(one, "status").equals(status))
                        .forEach(all::add);
                position = Json.text(page, "next_position");
            } while (!position.isEmpty());
        }
        return all;
    }

    /** Whether a transaction belongs to the service: its first step has one of the paths. */
    public boolean belong(String gid) throws EngineException {
        return !flows.isEmpty() && flows.contains(steps(query(gid)).stream().findFirst().orElse(""));
    }

    /** The paths of the steps of a transaction, as {@link #query} has returned it. */
    public static List<String> steps(Map<String, Object> found) {
        List<Map<String, Object>> steps = Json.objects(Json.object(found.get("transaction")).get("steps"));
        return steps.isEmpty()
                ? Json.objects(found.get("branches")).stream().map(branch -> path(Json.text(branch, "url"))).distinct()
                        .toList()
                : steps.stream().map(step -> path(Json.text(step, "action"))).toList();
    }

    private static String path(String url) {
        try {
            String path = URI.create(url).getPath();
            return path == null ? "" : path;
        } catch (IllegalArgumentException e) {
            return url;
        }
    }
}

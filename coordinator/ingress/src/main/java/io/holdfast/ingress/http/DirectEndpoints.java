package io.holdfast.ingress.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The endpoints of {@link DirectRequests} by their paths. Complete before the server starts, and not changed later. */
public final class DirectEndpoints {

    private static final String GID = "/{gid}/";
    /** In the place of a gid; no path contains it. */
    private static final String ANY = "/\0/";
    /** Others may be escaped, or mean something else in a path. */
    private static final Pattern PLAIN_GID = Pattern.compile("[A-Za-z0-9_:-][A-Za-z0-9_.:-]{0,127}");

    private final Map<String, Endpoint> byPath = new HashMap<>();

    /**
     * Adds an endpoint, unless its path has other parameters than a gid in the last place but one.
     *
     * @param name names the endpoint in the metrics
     */
    void add(String path, String name, Handler handler) {
        String key = path.replace(GID, ANY);
        if (key.indexOf('{') < 0) {
            byPath.put(key, new Endpoint(name, handler));
        }
    }

    /** Null if only the framework knows the path. */
    @Nullable
    Found at(String path) {
        Endpoint exact = byPath.get(path);
        if (exact != null) {
            return new Found(exact, null);
        }
        int last = path.lastIndexOf('/');
        int first = last <= 0 ? -1 : path.lastIndexOf('/', last - 1);
        if (first < 0) {
            return null;
        }
        Endpoint endpoint = byPath.get(path.substring(0, first) + ANY + path.substring(last + 1));
        String gid = path.substring(first + 1, last);
        return endpoint == null || !PLAIN_GID.matcher(gid).matches() ? null : new Found(endpoint, gid);
    }

    record Endpoint(String name, Handler handler) {}

    /** @param parameter of the path; null if it has none */
    record Found(Endpoint endpoint, @Nullable String parameter) {}

    /** Answers a request. Neither throws nor fails: a failure becomes an answer. */
    interface Handler {
        CompletableFuture<AggregatedHttpResponse> answer(Endpoints.Request request);
    }
}

package io.holdfast.proxy;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.Server;
import io.holdfast.migration.json.JsonCodec;
import io.holdfast.protocol.dtm.DtmProblem;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** An engine that stores gids and subscribers, and responds to transactions as a test dictates. */
final class ScriptedEngine implements AutoCloseable {

    /** The requests that change state. */
    final List<Call> calls = new CopyOnWriteArrayList<>();
    final Set<String> gids = ConcurrentHashMap.newKeySet();
    volatile String subscriber = "http://127.0.0.1/a";
    volatile Function<Call, AggregatedHttpResponse> script = call -> call.protocol().success();
    volatile boolean hangs;
    volatile UnaryOperator<String> storedSpelling = gid -> gid;
    volatile boolean loadsTopics = true;
    volatile boolean hasTopic = true;
    volatile String status = "prepared";
    volatile Instant created = Instant.EPOCH;
    volatile Duration latency = Duration.ZERO;

    private final Server server = Server.builder().http(new InetSocketAddress("127.0.0.1", 0))
            .service("glob:/**", (context, request) -> hangs
                    ? HttpResponse.streaming()
                    : HttpResponse.of(request.aggregate().thenApplyAsync(
                            whole -> ForwardedHeaders.response(serve(context.path(), whole)),
                            CompletableFuture.delayedExecutor(latency.toMillis(), TimeUnit.MILLISECONDS,
                                    context.blockingTaskExecutor()))))
            .build();
    final String url;

    ScriptedEngine() {
        server.start().join();
        url = "http://127.0.0.1:" + server.activeLocalPort();
    }

    void respondWith(int status, String code) {
        script = call -> call.protocol().error(HttpStatus.valueOf(status), code, "scripted");
    }

    static AggregatedHttpResponse json(int status, Map<String, ?> body) {
        return AggregatedHttpResponse.of(HttpStatus.valueOf(status), MediaType.JSON, JsonCodec.write(body));
    }

    private AggregatedHttpResponse serve(String path, AggregatedHttpRequest request) {
        Call call;
        try {
            call = Call.parse(path, request);
        } catch (DtmProblem e) {
            return Call.malformed(path, e);
        }
        if ((!hasTopic && path.endsWith("KV")) || (!loadsTopics && request.path().endsWith("queryKV?cat=topics"))) {
            return json(200, Map.of());
        }
        return switch (path.substring(path.lastIndexOf('/') + 1)) {
            case "NewGid" -> call.protocol().gid("g");
            case "all" -> json(200, Map.of("transactions",
                    gids.stream().map(gid -> Map.of("gid", gid, "create_time", created.toString())).toList()));
            case "query" ->
                json(200,
                        gids.contains(call.gid())
                                ? Map.of("transaction",
                                        Map.of("gid", storedSpelling.apply(call.gid()), "status", status, "result",
                                                "NDI="))
                                : Map.of());
            case "queryKV", "scanKV" -> json(200, Map.of("kv",
                    List.of(Map.of("cat", "topics", "k", "news", "v", "[{\"url\": \"" + subscriber + "\"}]"))));
            default -> {
                calls.add(call);
                yield script.apply(call);
            }
        };
    }

    @Override
    public void close() {
        // Stopping its threads takes two more seconds.
        CompletableFuture<Void> stopped = server.stop();
        while (!stopped.isDone() && (!server.activePorts().isEmpty() || server.numConnections() > 0)) {
            LockSupport.parkNanos(1_000_000);
        }
    }
}

package io.holdfast.router.source;

import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Http;
import io.holdfast.router.json.Json;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * One key in etcd, over the JSON gateway that every etcd has. An event of the watch only causes a new read, and it is read every five seconds
 * anyway: so a compacted, restored or broken watch loses nothing.
 *
 * @deprecated Not intended for applications. Use {@code Router.Builder.rules}.
 */
@Deprecated
public final class EtcdKey implements AutoCloseable {

    private static final Logger LOG = System.getLogger(EtcdKey.class.getName());
    private static final Pattern ADDRESS = Pattern.compile("etcds?://[^/?#@\\s]+/?");
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final long EVERY_MILLIS = 5_000;
    private static final long BEFORE_NEW_WATCH_MILLIS = 500;

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_LIMIT).build();
    private final List<Http> nodes = new ArrayList<>();
    private final String key;
    private final Semaphore events = new Semaphore(0);
    private final Thread reader;
    private final AtomicInteger node = new AtomicInteger();
    private volatile boolean isClosed;
    private CompletableFuture<?> watch = CompletableFuture.completedFuture("none yet");
    private String problem = "";

    /**
     * Reads the key at once, and again after each change.
     *
     * @param address for example {@code etcd://10.0.0.5:2379}, or {@code etcds} for TLS; several nodes with commas between
     * @param reader  gets each reading, on one thread
     */
    public EtcdKey(String address, String key, Consumer<Reading> reader) {
        if (!ADDRESS.matcher(address.strip()).matches()) {
            throw new IllegalArgumentException(
                    "invalid etcd address; allowed: for example etcd://10.0.0.5:2379,10.0.0.6:2379");
        }
        String[] parts = address.strip().split("://", 2);
        for (String host : parts[1].replace("/", "").split(",")) {
            nodes.add(new Http((parts[0].equals("etcds") ? "https://" : "http://") + host.strip(), ""));
        }
        this.key = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
        this.reader = new Thread(() -> follow(reader), "holdfast-etcd");
        this.reader.setDaemon(true);
        this.reader.start();
    }

    private void follow(Consumer<Reading> consumer) {
        try {
            while (!isClosed) {
                read(consumer);
                if (events.tryAcquire(problem.isEmpty() ? EVERY_MILLIS : BEFORE_NEW_WATCH_MILLIS,
                        TimeUnit.MILLISECONDS) && watchIsOver()) {
                    Thread.sleep(BEFORE_NEW_WATCH_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            // It is closed.
        } finally {
            watch.cancel(true);
        }
    }

    private void read(Consumer<Reading> consumer) {
        Reading reading;
        try {
            if (watchIsOver()) {
                watch = watch();
            }
            events.drainPermits();
            reading = read();
        } catch (EngineException | RuntimeException e) {
            if (isClosed) {
                return;
            }
            node.incrementAndGet();
            // It hangs if its node has gone without a word.
            watch.cancel(true);
            tell("cannot read from etcd; keeping the current rules: " + e.getMessage());
            return;
        }
        try {
            consumer.accept(reading);
            tell("");
        } catch (RuntimeException e) {
            tell("cannot store the rules from etcd; keeping the current rules: " + e.getMessage());
        }
    }

    private boolean watchIsOver() {
        return watch.isDone();
    }

    /** Says each problem once. */
    private void tell(String now) {
        if (!now.equals(problem)) {
            LOG.log(now.isEmpty() ? Level.INFO : Level.WARNING,
                    now.isEmpty() ? "rule updates from etcd have resumed" : now);
            problem = now;
        }
    }

    private Http node() {
        return nodes.get(Math.floorMod(node.get(), nodes.size()));
    }

    /** Reads the key on the calling thread. */
    public Reading read() throws EngineException {
        Http.Answer answer = node().post("/v3/kv/range", Map.of("key", key));
        if (!answer.isSuccess()) {
            throw new IllegalStateException(
                    node().url() + " responded with status " + answer.status() + ": " + answer.text());
        }
        Map<String, Object> found = answer.json();
        Map<String, Object> header = Json.object(found.get("header"));
        List<Map<String, Object>> pairs = Json.objects(found.get("kvs"));
        long revision = Long.parseLong(Json.text(header, "revision"));
        String cluster = Json.text(header, "cluster_id");
        if (pairs.isEmpty()) {
            return new Reading(cluster, revision, 0, null);
        }
        return new Reading(cluster, revision, Long.parseLong(Json.text(pairs.get(0), "mod_revision")),
                new String(Base64.getDecoder().decode(Json.text(pairs.get(0), "value")), StandardCharsets.UTF_8));
    }

    /** Each line of the stream, and its end, is an event. */
    private CompletableFuture<?> watch() {
        HttpRequest request = HttpRequest.newBuilder(URI.create(node().url() + "/v3/watch"))
                .header("Content-Type", "application/json")
                // Otherwise a node that has lost its cluster keeps the stream open, and silent.
                .header("Grpc-Metadata-hasleader", "true")
                .POST(BodyPublishers.ofString(Json.write(Map.of("create_request", Map.of("key", key))))).build();
        CompletableFuture<HttpResponse<Void>> call = http.sendAsync(request,
                BodyHandlers.fromLineSubscriber(new Flow.Subscriber<>() {
                    @Override
                    public void onSubscribe(Flow.Subscription lines) {
                        lines.request(Long.MAX_VALUE);
                    }

                    @Override
                    public void onNext(String line) {
                        events.release();
                    }

                    @Override
                    public void onError(Throwable failure) {
                        // The end of the call is an event.
                    }

                    @Override
                    public void onComplete() {
                        // The end of the call is an event.
                    }
                }));
        var unused = call.whenComplete((nothing, failure) -> events.release());
        return call;
    }

    /** Ends the watch and its thread. */
    @Override
    public void close() {
        isClosed = true;
        reader.interrupt();
    }
}

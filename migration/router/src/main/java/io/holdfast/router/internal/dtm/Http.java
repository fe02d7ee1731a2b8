package io.holdfast.router.internal.dtm;

import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.json.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Requests to an engine or to any node of a cluster. Thread-safe; the methods wait at most three seconds per node. */
public final class Http {

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);
    private static final Pattern ADDRESS = Pattern.compile("https?://[^/?#@\\s]+(/[^?#\\s]*)?");
    private static final HttpClient CLIENT = clientBuilder().build();

    /**
     * An answer with its status.
     *
     * @param atMillis the time by the clock of the engine, in whole seconds; by ours if it does not say
     */
    public record Answer(int status, String text, long atMillis) {

        /** Whether the status is 2xx. */
        public boolean isSuccess() {
            return status / 100 == 2;
        }

        /** The object in it. */
        public Map<String, Object> json() throws EngineException {
            // An empty object would mean an unknown gid. The empty page of a proxy does not.
            try {
                Object value = Json.read(text);
                if (value instanceof Map<?, ?>) {
                    return Json.object(value);
                }
            } catch (IOException e) {
                throw new EngineException("the engine responded with status " + status + " and invalid JSON", e);
            }
            throw new EngineException(
                    "the engine responded with status " + status + " and a body that is not a JSON object");
        }
    }

    private final List<String> urls;
    private final AtomicInteger preferred = new AtomicInteger();
    private final HttpClient client;
    private final String token;

    /**
     * @param url one address, or the comma-separated addresses of a cluster
     * @param token empty for none
     * @throws IllegalArgumentException if it is no address of an HTTP server
     */
    public Http(String url, String token) {
        this(List.of(url.split(",(?=\\s*https?://)", -1)), token, null);
    }

    /** @param tls verifies the engine's certificate; null for the JVM's trust store */
    public Http(List<String> urls, String token, @Nullable SSLContext tls) {
        if (urls.isEmpty()) {
            throw new IllegalArgumentException("no engine address; allowed: for example http://10.0.0.7:36789");
        }
        this.urls = urls.stream().map(Http::normalize).toList();
        this.token = token;
        this.client = tls == null ? CLIENT : clientBuilder().sslContext(tls).build();
    }

    private static HttpClient.Builder clientBuilder() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_LIMIT);
    }

    private static String normalize(String url) {
        String address = url.strip();
        if (!ADDRESS.matcher(address).matches()) {
            throw new IllegalArgumentException(
                    "invalid engine address \"" + url.replaceFirst("(^|//)[^/]*:[^/].*@|(?<=//).*@", "$1***@")
                            + "\"; allowed: for example http://10.0.0.7:36789");
        }
        if (URI.create(address).getHost() == null) {
            throw new IllegalArgumentException("invalid host name in the address \"" + url
                    + "\"; allowed: letters, digits, - and . (no underscores)");
        }
        if (URI.create(address).getPort() > 65_535) {
            throw new IllegalArgumentException("invalid port in the address \"" + url + "\"; allowed: 1 to 65535");
        }
        return address.endsWith("/") ? address.substring(0, address.length() - 1) : address;
    }

    /** Returns the address of the node that receives the next request, without a trailing slash. */
    public String url() {
        return urls.get(preferred.get());
    }

    /** A value of a query. */
    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** @param path with the query */
    public Answer get(String path) throws EngineException {
        return send(path, request().GET(), true);
    }

    /** Returns the response if its status is 2xx. */
    public Answer successful(Answer response) throws EngineException {
        if (!response.isSuccess()) {
            throw new EngineException(url() + " responded with status " + response.status() + ": " + response.text());
        }
        return response;
    }

    /** Sends JSON. */
    public Answer post(String path, Map<String, ?> body) throws EngineException {
        return postJson(path, Json.write(body));
    }

    /** Sends a body that is already serialized. */
    public Answer postJson(String path, String json) throws EngineException {
        return send(path, request().header("Content-Type", "application/json").POST(BodyPublishers.ofString(json)),
                false);
    }

    private HttpRequest.Builder request() {
        HttpRequest.Builder request = HttpRequest.newBuilder();
        return token.isEmpty() ? request : request.header("Authorization", "Bearer " + token);
    }

    private static long date(HttpResponse<String> answer) {
        try {
            return ZonedDateTime.parse(answer.headers().firstValue("date").orElse(""),
                    DateTimeFormatter.RFC_1123_DATE_TIME).toInstant().toEpochMilli();
        } catch (DateTimeException e) {
            return System.currentTimeMillis();
        }
    }

    /** Fails over to the other nodes. A write does so only if it cannot have reached the previous one. */
    private Answer send(String path, HttpRequest.Builder request, boolean isRead) throws EngineException {
        int node = preferred.get();
        for (int remaining = urls.size() - 1;; remaining--) {
            int next = (node + 1) % urls.size();
            try {
                Answer answer = sendTo(urls.get(node), request.uri(URI.create(urls.get(node) + path)));
                if (answer.status() < 502) {
                    return answer;
                }
                preferred.compareAndSet(node, next);
                if (remaining == 0 || !isRead) {
                    return answer;
                }
            } catch (EngineException e) {
                preferred.compareAndSet(node, next);
                if (remaining == 0 || Thread.currentThread().isInterrupted() || !(isRead || wasNotSent(e))) {
                    throw e;
                }
            }
            node = next;
        }
    }

    private static boolean wasNotSent(EngineException failure) {
        return failure.getCause() instanceof ExecutionException call
                && (call.getCause() instanceof ConnectException
                        || call.getCause() instanceof HttpConnectTimeoutException);
    }

    private Answer sendTo(String url, HttpRequest.Builder request) throws EngineException {
        // The limit of a request ends with the headers of its answer. This one holds for the body too.
        CompletableFuture<HttpResponse<String>> call = client.sendAsync(request.build(), BodyHandlers.ofString());
        try {
            HttpResponse<String> answer = call.get(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            if (answer.statusCode() == 401 || answer.statusCode() == 403) {
                throw new EngineException(url + (token.isEmpty() ? " requires a token" : " rejected the token"));
            }
            return new Answer(answer.statusCode(), answer.body(), date(answer));
        } catch (ExecutionException e) {
            throw new EngineException("no response from " + url + ": " + e.getCause(), e);
        } catch (TimeoutException e) {
            call.cancel(true);
            throw new EngineException("no complete response from " + url + " within " + ANSWER_LIMIT.toMillis() + " ms",
                    e);
        } catch (InterruptedException e) {
            call.cancel(true);
            Thread.currentThread().interrupt();
            throw new EngineException("interrupted while waiting for " + url, e);
        }
    }
}

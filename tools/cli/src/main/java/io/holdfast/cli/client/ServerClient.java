package io.holdfast.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.config.tls.Trust;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Iterator;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Asks a running server over its REST interface. For one thread. */
public final class ServerClient implements AutoCloseable {

    /** Longer than the longest wait of the server. */
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(50);
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);
    /** The date of an answer has whole seconds, so a smaller difference is ignored. */
    private static final Duration CLOCKS_AGREE = Duration.ofSeconds(2);
    private static final int UNAUTHENTICATED = 401;
    private static final String EVENT_DATA = "data: ";

    private final HttpClient http;
    private final URI server;
    private final @Nullable String token;
    private Duration ahead = Duration.ZERO;

    /**
     * @param token for the server; null for none
     * @param trust the trusted authorities; null for Java's defaults
     */
    ServerClient(URI server, @Nullable String token, @Nullable X509TrustManager trust) {
        this.server = server;
        this.token = token;
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_LIMIT);
        if (trust != null) {
            builder.sslContext(Trust.context(trust));
        }
        http = builder.build();
    }

    /** Encodes a segment of a path or a value of a query. */
    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns {@code &name=value} for a query; empty if the value is null. */
    public static String parameter(String name, @Nullable Object value) {
        return value == null ? "" : "&" + name + "=" + encoded(value.toString());
    }

    /** @throws ClientException if there is no answer, or a status other than 2xx */
    public JsonNode get(String path) throws ClientException, InterruptedException {
        return send(request(path).GET().build());
    }

    /**
     * @param body null for none
     * @throws ClientException if there is no answer, or a status other than 2xx
     */
    public JsonNode post(String path, @Nullable JsonNode body) throws ClientException, InterruptedException {
        HttpRequest.Builder request = request(path);
        if (body == null) {
            return send(request.POST(BodyPublishers.noBody()).build());
        }
        return send(request.header("Content-Type", "application/json").POST(BodyPublishers.ofString(body.toString()))
                .build());
    }

    /** @throws ClientException if there is no answer, or a status other than 2xx */
    public JsonNode delete(String path) throws ClientException, InterruptedException {
        return send(request(path).DELETE().build());
    }

    /**
    * Passes the data of each server-sent event to {@code receiver}, until that returns false or the server ends the stream.
    *
    * @throws ClientException if the request is rejected, or the connection is lost or silent
    */
    public void events(String path, Predicate<JsonNode> receiver) throws ClientException, InterruptedException {
        ExecutorService reader = Executors.newVirtualThreadPerTaskExecutor();
        try {
            HttpResponse<Stream<String>> response = http.send(request(path).GET().build(), BodyHandlers.ofLines());
            if (!response.headers().firstValue("content-type").orElse("").startsWith("text/event-stream")) {
                checked(response, response.body().collect(Collectors.joining()));
                throw new ClientException(server + " did not respond with an event stream");
            }
            Iterator<String> lines = response.body().iterator();
            while (reader.submit(lines::hasNext).get(ANSWER_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                String line = lines.next();
                if (line.startsWith(EVENT_DATA)
                        && !receiver.test(Json.MAPPER.readTree(line.substring(EVENT_DATA.length())))) {
                    return;
                }
            }
        } catch (IOException e) {
            throw ClientException.noAnswer("no response from " + server + ": " + reason(e), e);
        } catch (ExecutionException | TimeoutException | UncheckedIOException e) {
            throw ClientException.noAnswer("the connection to " + server + " was lost", e);
        } finally {
            reader.shutdownNow();
        }
    }

    /** Like {@link #get}, for a response that is not JSON. */
    public String getText(String path) throws ClientException, InterruptedException {
        try {
            HttpResponse<String> response = http.send(request(path).GET().build(), BodyHandlers.ofString());
            if (response.statusCode() / 100 != 2) {
                checked(response, response.body());
            }
            return response.body();
        } catch (IOException e) {
            throw ClientException.noAnswer("no response from " + server + ": " + reason(e), e);
        }
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(server.resolve(path)).timeout(ANSWER_LIMIT);
        if (token != null) {
            request.header("Authorization", "Bearer " + token);
        }
        return request;
    }

    private JsonNode send(HttpRequest request) throws ClientException, InterruptedException {
        HttpResponse<String> answer;
        try {
            answer = http.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw ClientException.noAnswer("no response from " + server + ": " + reason(e), e);
        }
        return checked(answer, answer.body());
    }

    private JsonNode checked(HttpResponse<?> answer, String text) throws ClientException {
        compareClocks(answer);
        JsonNode body = body(answer, text);
        int status = answer.statusCode();
        if (status == UNAUTHENTICATED) {
            throw new ClientException(status, "", server + (token == null ? " requires a token" : " rejected the token")
                    + ": use --token-file FILE or set HOLDFAST_TOKEN");
        }
        if (status / 100 != 2) {
            throw new ClientException(status, body.path("code").asText(""), refusal(status, body));
        }
        return body;
    }

    private String reason(IOException e) {
        if (e instanceof ConnectException) {
            return "cannot connect (" + e + ")";
        }
        if (e instanceof HttpTimeoutException) {
            return "timed out after " + ANSWER_LIMIT.toSeconds() + " s";
        }
        String why = String.valueOf(e.getMessage());
        if (e instanceof SSLException && why.contains("PKIX")) {
            return "the server certificate is not signed by a trusted certificate authority; specify one with --ca FILE ("
                    + e + ")";
        }
        if (e instanceof SSLException && why.toLowerCase(Locale.ROOT).contains("unrecognized ssl message")) {
            return "the server does not use TLS; try " + withScheme("http") + " (" + e + ")";
        }
        // The answer of a TLS port to a plain-text request.
        return server.getScheme().equalsIgnoreCase("http") && why.contains("header parser")
                ? "the server closed the connection without an HTTP response; if it uses TLS, try "
                        + withScheme("https") + " (" + e + ")"
                : e.toString();
    }

    private String withScheme(String scheme) {
        return scheme + "://" + server.getRawAuthority();
    }

    private static String refusal(int status, JsonNode body) {
        String said = body.path("message").asText("the server returned " + status);
        String allowed = body.path("allowed").asText("");
        String also = allowed.isEmpty() || said.endsWith(allowed) ? "" : "; allowed: " + allowed;
        JsonNode state = body.path("transaction").path("state");
        return said + also
                + (state.isTextual() && !said.contains(state.asText()) ? " (state " + state.asText() + ")" : "");
    }

    private JsonNode body(HttpResponse<?> answer, String text) throws ClientException {
        JsonNode body;
        try {
            body = Json.MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            body = null;
        }
        if (body == null || !body.isObject()) {
            throw new ClientException(answer.statusCode(), "",
                    server + " does not appear to be a Holdfast server: status " + answer.statusCode() + ", "
                            + answer.headers().firstValue("content-type").orElse("no content"));
        }
        return body;
    }

    private void compareClocks(HttpResponse<?> answer) {
        String date = answer.headers().firstValue("date").orElse("");
        if (date.isEmpty()) {
            return;
        }
        try {
            Duration difference = Duration.between(Instant.now(),
                    ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant());
            ahead = difference.abs().compareTo(CLOCKS_AGREE) <= 0 ? Duration.ZERO : difference;
        } catch (DateTimeException e) {
            ahead = Duration.ZERO;
        }
    }

    /** The time by the server's clock, from its last answer: ages are relative to it. */
    public Instant now() {
        return Instant.now().plus(ahead);
    }

    @Override
    public void close() {
        // Unused connections need not be waited for.
        http.shutdownNow();
    }
}

package io.holdfast.cli.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.config.tls.Trust;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** A client of the REST API. A request throws {@link ClientException} if there is no response, or a status other than 2xx. For one thread. */
public final class ServerClient implements AutoCloseable {

    /** Longer than the longest wait of the server. */
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(50);
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(10);
    /** The date of an answer has whole seconds, so a smaller difference is ignored. */
    private static final Duration CLOCKS_AGREE = Duration.ofSeconds(2);
    private static final int UNAUTHENTICATED = 401;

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

    public JsonNode get(Query query) throws ClientException, InterruptedException {
        return get(query.text());
    }

    public JsonNode get(String path) throws ClientException, InterruptedException {
        return checked(send("GET", path, null));
    }

    public JsonNode post(Query query, JsonNode body) throws ClientException, InterruptedException {
        return post(query.text(), body);
    }

    public JsonNode post(String path, @Nullable JsonNode body) throws ClientException, InterruptedException {
        return checked(send("POST", path, body));
    }

    public JsonNode delete(String path) throws ClientException, InterruptedException {
        return checked(send("DELETE", path, null));
    }

    /** For a response that is not JSON. */
    public String getText(String path) throws ClientException, InterruptedException {
        HttpResponse<String> response = send("GET", path, null);
        if (response.statusCode() / 100 != 2) {
            checked(response);
        }
        return response.body();
    }

    private HttpResponse<String> send(String method, String path, @Nullable JsonNode body)
            throws ClientException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(server.resolve(path)).timeout(ANSWER_LIMIT)
                .method(method, body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body.toString()));
        if (body != null) {
            request.header("Content-Type", "application/json");
        }
        if (token != null) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (IOException e) {
            throw ClientException.noAnswer("no response from " + server + ": " + reason(e), e);
        }
    }

    private JsonNode checked(HttpResponse<String> answer) throws ClientException {
        compareClocks(answer);
        JsonNode body = body(answer);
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

    private JsonNode body(HttpResponse<String> answer) throws ClientException {
        JsonNode body;
        try {
            body = Json.MAPPER.readTree(answer.body());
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

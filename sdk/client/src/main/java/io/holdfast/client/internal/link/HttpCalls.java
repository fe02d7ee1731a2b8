package io.holdfast.client.internal.link;

import static io.holdfast.api.internal.HeaderValues.headerValue;

import io.holdfast.api.Operation;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls a branch in another language over HTTP, as the coordinator does. */
public final class HttpCalls {

    private static final int MOST_BYTES = 64 << 10;
    private static final int MOST_CHARS = 512;
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(1);

    private static final int OK = 200;
    private static final int CONFLICT = 409;
    private static final int TOO_EARLY = 425;

    /** Its threads begin with the first call. */
    private static final class Http {
        static final HttpClient CLIENT = HttpClient.newBuilder().connectTimeout(CONNECT_LIMIT)
                .version(HttpClient.Version.HTTP_1_1).build();
    }

    private HttpCalls() {
    }

    /** Whether an address is called by this class. */
    public static boolean isUrl(String address) {
        return address.startsWith("http://") || address.startsWith("https://");
    }

    /** Blocks until the answer, or until the time of the request is over. */
    public static Answer call(BranchRequest request) {
        HttpRequest sent;
        try {
            HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(url(request)));
            request.trace().correlated(request.gid()).headers().forEach(builder::header);
            sent = builder.timeout(request.timeout())
                    .header("content-type", "application/json").header("holdfast-gid", headerValue(request.gid()))
                    .header("holdfast-branch", request.branchId())
                    .header("holdfast-op", request.operation().wireName())
                    .POST(HttpRequest.BodyPublishers.ofByteArray(request.payload())).build();
        } catch (IllegalArgumentException e) {
            return new Answer.Failed(request.address() + " is not a valid URL: " + e.getMessage());
        }
        try {
            HttpResponse<InputStream> answer = Http.CLIENT.send(sent, HttpResponse.BodyHandlers.ofInputStream());
            try (InputStream body = answer.body()) {
                // The time of the request ends with its headers.
                CompletableFuture<Void> end = CompletableFuture.runAsync(() -> close(body),
                        CompletableFuture.delayedExecutor(request.timeout().toMillis(), TimeUnit.MILLISECONDS));
                byte[] content = body.readNBytes(MOST_BYTES);
                return end.cancel(false)
                        ? answer(answer, content)
                        : new Answer.Failed("timed out reading the response from " + request.address());
            }
        } catch (IOException e) {
            return new Answer.Failed("no response from " + request.address() + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Answer.Failed("interrupted while calling " + request.address());
        }
    }

    private static void close(InputStream body) {
        try {
            body.close();
        } catch (IOException e) {
            // Nothing is read from it any more.
        }
    }

    private static String url(BranchRequest request) {
        boolean isSaga = request.operation() == Operation.ACTION || request.operation() == Operation.COMPENSATE;
        return request.address() + (request.address().indexOf('?') < 0 ? '?' : '&') + "gid=" + escaped(request.gid())
                + "&trans_type=" + (isSaga ? "saga" : "tcc") + "&branch_id=" + escaped(request.branchId()) + "&op="
                + request.operation().wireName();
    }

    private static String escaped(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static Answer answer(HttpResponse<?> answer, byte[] body) {
        String text = new String(body, StandardCharsets.UTF_8).strip();
        String shown = text.isEmpty() ? "status " + answer.statusCode() : text;
        String why = shown.length() <= MOST_CHARS ? shown : shown.substring(0, MOST_CHARS);
        return switch (answer.statusCode()) {
            case OK -> new Answer.Done(
                    answer.headers().firstValue("holdfast-already-done").map(Boolean::parseBoolean).orElse(false),
                    body);
            case CONFLICT -> Answer.Rejected.told(answer.headers().firstValue("holdfast-code").orElse(""), why);
            case TOO_EARLY -> new Answer.Ongoing(answer.headers().firstValue("retry-after")
                    .filter(seconds -> seconds.matches("\\d{1,6}"))
                    .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds))).orElse(null));
            default -> new Answer.Failed("status " + answer.statusCode() + ": " + why);
        };
    }
}

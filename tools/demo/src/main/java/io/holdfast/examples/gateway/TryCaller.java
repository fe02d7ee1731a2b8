package io.holdfast.examples.gateway;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.examples.rest.RestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;

/** Calls Try at a participant, with several attempts under the same ids. Thread-safe. */
final class TryCaller {
    private static final int ATTEMPTS = 4;
    private static final long PAUSE_MILLIS = 100;
    private static final Duration ANSWER_WAIT = Duration.ofSeconds(3);
    private static final int OK = 200;
    private static final int CONFLICT = 409;
    private static final ObjectMapper JSON = new ObjectMapper();

    private TryCaller() {
    }

    /** Returns why the transaction has to be cancelled; empty if the Try has succeeded. */
    static Optional<String> call(URI tryUrl, String gid, String branchId, String body) throws InterruptedException {
        URI url = URI.create(tryUrl + "?gid=" + gid + "&trans_type=tcc&branch_id=" + branchId + "&op=try");
        HttpRequest request = HttpRequest.newBuilder(url).timeout(ANSWER_WAIT)
                .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body)).build();
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            Thread.sleep(attempt == 1 ? 0 : PAUSE_MILLIS * attempt);
            try {
                HttpResponse<String> response = RestClient.HTTP.send(request, HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() == OK) {
                    return Optional.empty();
                }
                if (response.statusCode() == CONFLICT) {
                    return Optional.of(JSON.readTree(response.body()).path("message").asText("no_reason_given"));
                }
            } catch (IOException e) {
                // The outcome is unknown, and repeating the call is safe.
            }
        }
        return Optional.of("no_answer_to_try");
    }
}

package io.holdfast.examples.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.fault.FaultKind;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/** Adds up the faults of all processes. For one thread. */
final class FaultTotals {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration ANSWER_WAIT = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int NOT_FOUND = 404;

    private final HttpClient http;
    private final Map<FaultKind, FaultCounts.Count> totals = new EnumMap<>(FaultKind.class);

    FaultTotals(HttpClient http) {
        this.http = http;
        for (FaultKind kind : FaultKind.values()) {
            totals.put(kind, new FaultCounts.Count(0, 0));
        }
    }

    /** Adds the counts of a process since its start. */
    void add(URI process) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(process.resolve("/faults")).timeout(ANSWER_WAIT).build();
        JsonNode counts = JSON.readTree(send(request).body());
        for (FaultKind kind : FaultKind.values()) {
            JsonNode count = counts.path(kind.wireName());
            totals.merge(kind, new FaultCounts.Count(count.path("injected").asLong(), count.path("hits").asLong()),
                    FaultCounts.Count::plus);
        }
    }

    /**
     * Waits until no call is on its way to a service. A delayed call can take effect after its repetition was answered, so any wrong effect
     * is only visible after that.
     */
    void awaitDelivered(URI process, Duration atMost) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(process.resolve("/under-way")).timeout(ANSWER_WAIT).build();
        long giveUpAtNanos = System.nanoTime() + atMost.toNanos();
        while (true) {
            HttpResponse<String> response = send(request);
            // A service without injected delays has no such address.
            if (response.statusCode() == NOT_FOUND || JSON.readTree(response.body()).path("calls").asInt() == 0) {
                return;
            }
            if (System.nanoTime() - giveUpAtNanos >= 0) {
                throw new IOException("calls are still in progress at " + process + ": " + response.body());
            }
            Thread.sleep(PAUSE);
        }
    }

    /**
     * Repeats the request if necessary: a busy machine may not even accept the connection in time. The exceptions of Java's client often
     * name neither the address nor the reason.
     */
    private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        long giveUpAtNanos = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return http.send(request, HttpResponse.BodyHandlers.ofString());
            } catch (IOException e) {
                if (System.nanoTime() - giveUpAtNanos >= 0) {
                    throw new IOException(
                            "no response from " + request.uri() + " within " + PATIENCE.toSeconds() + " s: " + e,
                            e);
                }
            }
            Thread.sleep(PAUSE);
        }
    }

    Map<FaultKind, FaultCounts.Count> totals() {
        return totals;
    }
}

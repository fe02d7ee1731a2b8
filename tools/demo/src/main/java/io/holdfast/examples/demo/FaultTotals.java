package io.holdfast.examples.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.fault.FaultKind;
import io.holdfast.examples.gateway.Backoff;
import io.holdfast.examples.rest.RestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;

/** Adds up the faults of all processes. For one thread. */
final class FaultTotals {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration ANSWER_WAIT = Duration.ofSeconds(5);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 50;

    private final Map<FaultKind, FaultCounts.Count> totals = new EnumMap<>(FaultKind.class);

    FaultTotals() {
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
        Backoff backoff = new Backoff(POLL_MILLIS, POLL_MILLIS, atMost.toSeconds());
        while (JSON.readTree(send(request).body()).path("calls").asInt() > 0) {
            if (!backoff.pause()) {
                throw new IOException("calls are still in progress at " + process);
            }
        }
    }

    /**
     * Repeats the request if necessary: a busy machine may not even accept the connection in time. The exceptions of Java's client often
     * name neither the address nor the reason.
     */
    private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
        Backoff backoff = new Backoff(POLL_MILLIS, POLL_MILLIS, RETRY_TIMEOUT.toSeconds());
        while (true) {
            try {
                return RestClient.HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            } catch (IOException e) {
                if (!backoff.pause()) {
                    throw new IOException(
                            "no response from " + request.uri() + " within " + RETRY_TIMEOUT.toSeconds() + " s: " + e,
                            e);
                }
            }
        }
    }

    Map<FaultKind, FaultCounts.Count> totals() {
        return totals;
    }
}

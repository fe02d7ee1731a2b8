package io.holdfast.examples.demo;

import io.holdfast.examples.gateway.OrderDesk;
import io.holdfast.examples.gateway.Pause;
import io.holdfast.examples.load.ManualLoad;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.ManualFaults;
import io.holdfast.examples.rest.RestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Objects;

/** An order whose buyer has a confirmation, but whose money stays frozen until the pay service's risk review is closed. */
record StuckOrder(Market market, Stage stage, HttpClient http, RestClient coordinator) {
    /** Longer than the two minutes after which the coordinator flags any transaction without progress. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long POLL_MILLIS = 200;

    /** Returns when the order needs attention. */
    void place(ManualLoad load) throws IOException, InterruptedException {
        http.send(HttpRequest.newBuilder(review()).timeout(TIMEOUT).PUT(HttpRequest.BodyPublishers.noBody()).build(),
                HttpResponse.BodyHandlers.discarding());
        load.place(market.stuckOrder());
        Pause pause = new Pause(POLL_MILLIS, POLL_MILLIS, TIMEOUT.toSeconds());
        while (!coordinator.needsAttention(gid())) {
            stage.coordinator().requireAlive();
            if (!pause.goOn()) {
                throw new IOException("order " + gid() + " did not get stuck: " + coordinator.get(gid()));
            }
        }
    }

    String instructions() {
        String connection = "--server " + stage.coordinator().urls().getFirst()
                + (stage.tokens() == null ? "" : " --token-file " + KeptShop.quote(stage.tokens().adminFile()));
        return """
                Order %1$s is stuck: it is confirmed, but the merchant is not paid.
                  1. Search for it in the console to see why, or run
                       ./holdfast tx show %1$s %2$s
                  2. Remove the cause in the pay service:
                       curl -X DELETE %3$s
                  3. Retry it in the console, or run
                       ./holdfast tx retry %1$s %2$s
                An automatic retry may finish it first. The demo then rechecks the databases.
                """.formatted(gid(), connection, review());
    }

    private String gid() {
        return OrderDesk.gidOf(market.stuckOrder().requestId());
    }

    private URI review() {
        return Objects.requireNonNull(stage.services().get(MallService.PAY)).resolve(ManualFaults.REVIEW_PATH);
    }
}

package io.holdfast.examples.demo;

import io.holdfast.examples.gateway.Backoff;
import io.holdfast.examples.gateway.OrderIntake;
import io.holdfast.examples.load.ManualLoad;
import io.holdfast.examples.market.Market;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.participant.ManualFaults;
import io.holdfast.examples.rest.RestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** An order whose buyer has a confirmation, but whose money stays frozen until the pay service's risk review is closed. */
record StuckOrder(Market market, RunningShop shop, RestClient coordinator) {
    /** Longer than the two minutes after which the coordinator flags any transaction without progress. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long POLL_MILLIS = 200;

    /** Returns when the order needs attention. */
    void place(ManualLoad load) throws IOException, InterruptedException {
        RestClient.HTTP.send(
                HttpRequest.newBuilder(review()).timeout(TIMEOUT).PUT(HttpRequest.BodyPublishers.noBody()).build(),
                HttpResponse.BodyHandlers.discarding());
        load.place(market.stuckOrder());
        Backoff backoff = new Backoff(POLL_MILLIS, POLL_MILLIS, TIMEOUT.toSeconds());
        while (!coordinator.needsAttention(gid())) {
            shop.requireAlive();
            if (!backoff.pause()) {
                throw new IOException("order " + gid() + " did not get stuck: " + coordinator.get(gid()));
            }
        }
    }

    String instructions() {
        String connection = "--server " + shop.serverUrl()
                + (shop.config().hasTenants() ? " --token-file " + KeptShop.quote(shop.tokens().adminFile()) : "");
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
        return OrderIntake.gidOf(market.stuckOrder().requestId());
    }

    private URI review() {
        return shop.config().service(MallService.PAY).resolve(ManualFaults.REVIEW_PATH);
    }
}
